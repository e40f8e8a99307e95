package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterProof;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A complete backup, with its system and the header of its manifest. */
record CompleteBackup(Inventory system, Backup backup, Header header) {
    static List<CompleteBackup> all(RootInfo info) {
        return info.systems().stream()
                .flatMap(system -> system.backups().stream()
                        .filter(backup -> backup.state() == RootInfo.State.COMPLETE)
                        .map(backup -> new CompleteBackup(system, backup, requireNonNull(backup.header()))))
                .toList();
    }

    BackupLabel label() {
        return backup.label();
    }

    DatedBackup dated() {
        DatedBackup dated = DatedBackup.of(header, backup.held());
        return backup.claimed() ? dated.withClaim() : dated;
    }

    boolean isExtra() {
        return header.backup() == BackupKind.EXTRA;
    }

    boolean isExpiredByLabel() {
        Tombstone tombstone = backup.expiring();
        return tombstone != null && tombstone.isByLabel();
    }

    /** Reads the manifest if only the index has spoken for it. */
    void confirm() {
        system.heads().confirm(system.objects(), label());
    }

    /** Returns why this backup cannot replace another one. Pages that are damaged in it may be intact in the other one. */
    Optional<String> fault(Repository repository) {
        Mono<String> damaged = repository
                .objects()
                .facts(ObjectNames.manifest(system.system(), label()))
                .doOnNext(facts -> system.whole().verdicts().take(label(), facts))
                .map(facts -> facts.whole("badBlocks").orElse(0))
                .filter(badBlocks -> badBlocks > 0)
                .map(badBlocks -> "has " + badBlocks + " damaged blocks");
        Mono<String> lacking = sequential(() -> new BackupClosure(repository, system, backup).missing())
                .filter(missing -> !missing.isEmpty())
                .map(missing -> "lacks " + missing.get(0));
        // Both are awaited, because a reader that is cancelled could still be using the inventory.
        return awaitList(together(List.of(damaged, lacking))).stream().findFirst();
    }

    /** Returns why this backup is not known to hold a whole cluster. The index is not asked. */
    Optional<String> lack() {
        ClusterVerdicts.Verdict verdict = system.whole().confirmed(header);
        RuntimeException failure = verdict.failure();
        if (failure != null) {
            return Optional.of("cannot be read: " + SystemWords.of(failure));
        }
        return verdict.isWhole() ? Optional.empty() : Optional.of("lacks " + ClusterProof.text(verdict.missing()));
    }

    Outcome is(Fate fate, List<String> reasons, @Nullable Instant until) {
        return new Outcome(label(), system.system(), fate, reasons, until, null);
    }
}
