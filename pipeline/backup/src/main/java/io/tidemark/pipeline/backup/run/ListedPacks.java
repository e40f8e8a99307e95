package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.PackListing;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Checks that the repositories list the packs that a backup has stored, before its manifest lets it replace an older backup. The listing runs
 * while the backup waits for its WAL, so it costs no round trip of its own.
 */
final class ListedPacks implements AutoCloseable {
    private final TargetSet targets;
    private final SystemIdentifier system;
    private final ObjectName manifest;

    /** Never fails, because nobody may be waiting for it. Its value fails instead. */
    private volatile CompletableFuture<@Nullable Mono<Void>> verdict =
            Mono.just(Mono.<Void>empty()).toFuture();

    ListedPacks(TargetSet targets, SystemIdentifier system, BackupLabel label) {
        this.targets = targets;
        this.manifest = ObjectNames.manifest(system, label);
        this.system = system;
    }

    /** Begins the listings. An optional repository that lacks a pack is left out of the backup. */
    void begin(List<ManifestLine.Pack> stored) {
        List<ManifestLine.Pack> packs = List.copyOf(stored);
        verdict = targets.require(target -> requireAll(target, packs))
                .thenReturn(Mono.<Void>empty())
                .onErrorResume(why -> Mono.just(Mono.error(why)))
                .toFuture();
    }

    /** Waits for the listings, and fails if a required repository lacks a pack or has it with another length. */
    Mono<Void> required() {
        return Mono.fromFuture(() -> verdict, /* suppressCancel= */ true).flatMap(result -> result);
    }

    private Mono<Void> requireAll(BackupTarget target, List<ManifestLine.Pack> packs) {
        return PackListing.lacking(target.objects()::list, system, packs)
                .filter(faults -> !faults.isEmpty())
                // The packs of a backup that was declared abandoned are deleted on purpose.
                .delayUntil(faults -> target.objects()
                        .facts(manifest)
                        .onErrorComplete(Unreadable::isAboutOneObject)
                        .flatMap(theirs -> BackupRun.requireNotAbandoned(manifest, theirs)))
                .flatMap(
                        faults -> Mono.error(
                                new IntegrityFailed(
                                        "repository \"" + target.name()
                                                + "\" has confirmed each pack of this backup, but " + faults.get(0)
                                                + "; no manifest was stored there",
                                        "find out what loses objects in this store, such as a proxy in front of it, and start the backup again")));
    }

    @Override
    public void close() {
        verdict.cancel(true);
    }
}
