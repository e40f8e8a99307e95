package io.tidemark.pipeline.restore.history;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.SegmentEnding;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SecondObject;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.Collection;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads what a plan needs from one repository: manifests, and when an object was written. Nothing is read before
 * subscription.
 */
public final class CatalogReader {
    private final RestoreSource source;

    public CatalogReader(RestoreSource source) {
        this.source = source;
    }

    /** Emits the lines of a backup's manifest. Only when the flux completes, all lines were there and unchanged. */
    public Flux<ManifestLine> manifest(SystemIdentifier system, BackupLabel label) {
        ObjectName name = ObjectNames.manifest(system, label);
        return ManifestReader.lines(source.objects().file(name), label.toString());
    }

    /**
     * Checks that a manifest names the backup under whose name it is stored. The seal binds the object to its name already;
     * this is a second check.
     */
    public static Mono<ManifestLine.Header> requireLabel(BackupLabel label, ManifestLine.Header header) {
        return header.label().equals(label)
                ? Mono.just(header)
                : Mono.error(new IntegrityFailed(
                        "manifest of backup " + label + " says that it belongs to " + header.label()));
    }

    /** Emits what an object says about the file that it holds. Empty if there is no such object. */
    private Mono<StoredContent> content(String file, CatalogName name) {
        return SecondObject.readWithFallback(
                        source.objects(),
                        name.objectName(),
                        found -> source.objects()
                                .facts(found)
                                .map(facts -> StoredContent.of(
                                        file, ObjectNames.parse(found).orElse(name), facts)))
                .onErrorResume(ObjectMissing.class, missing -> Mono.empty());
    }

    /**
     * Emits each different content that the repository has of a file. An object that cannot be opened counts as a content of its own.
     *
     * @param forged gets the rivals that no key opens. Anybody who may write into the repository may have put them there, so they are left out
     */
    public Flux<StoredContent> contents(
            String file, CatalogName first, Collection<? extends CatalogName> rivals, Consumer<CatalogName> forged) {
        return Flux.<CatalogName>fromIterable(rivals)
                .startWith(first)
                .transform(inTurn(
                        name -> content(file, name)
                                .onErrorResume(
                                        ForeignObject.class,
                                        why -> name.original() instanceof CatalogName.Rival
                                                ? Mono.fromRunnable(() -> forged.accept(name))
                                                : Mono.error(why))
                                .onErrorResume(
                                        Unreadable::isDamagedOrMissing,
                                        why -> Mono.just(StoredContent.damaged(file, name))),
                        1))
                .distinct(one -> one.sha256().isEmpty() ? one.object().value() : one.sha256());
    }

    /** Emits when an object was written, as the object itself says. */
    public Mono<Instant> written(ObjectName name) {
        return SecondObject.readWithFallback(
                        source.objects(), name, found -> source.objects().facts(found))
                .map(facts -> facts.text("written"))
                .flatMap(written -> Mono.justOrEmpty(written.map(UtcTime::parse)))
                .switchIfEmpty(Mono.error(() -> new IntegrityFailed(name + " does not say when it was written")));
    }

    /** Emits a time up to which the WAL through a segment has every commit. Empty if the segment does not tell. */
    public Mono<Instant> completeUntil(ObjectName segment) {
        return SecondObject.readWithFallback(
                        source.objects(), segment, found -> source.objects().facts(found))
                .flatMap(facts -> Mono.justOrEmpty(SegmentEnding.completeUntil(facts)));
    }
}
