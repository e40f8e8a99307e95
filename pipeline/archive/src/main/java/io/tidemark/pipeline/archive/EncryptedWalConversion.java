package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.EncryptedSegment;
import io.tidemark.pipeline.keys.tde.EncryptedWal;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives segments that were stored as they were found, encrypted by pg_tde, their normal form in the same repository. That is
 * the form in which archive-push would have stored them if it had had the key. The encrypted object stays. Works on the
 * segments of one cluster; close it to wipe the keys.
 */
public final class EncryptedWalConversion implements AutoCloseable {
    private final Repository repository;
    private final SystemIdentifier system;
    private final EncryptedWal encrypted;
    private final SegmentFlow segments;
    private final EventLog events;

    /** What became of a segment. */
    public enum Outcome {
        CONVERTED,
        /** The normal form was already there, with the same plaintext. */
        THERE_ALREADY
    }

    /**
     * @param principals asked only if the repository has no internal keys of pg_tde
     * @param tool name and version of Tidemark, for the stored facts
     */
    public EncryptedWalConversion(
            Repository repository,
            SystemIdentifier system,
            PrincipalKeys principals,
            String tool,
            Compress compress,
            Clock clock,
            EventLog events) {
        this.repository = repository;
        this.system = system;
        this.encrypted = new EncryptedWal(repository.objects(), system, principals);
        this.segments = new SegmentFlow(system, 0, tool, clock, compress, events);
        this.events = events;
    }

    /**
     * Checks that several objects of one segment have the same plaintext. Fails if not: then none of them may be converted,
     * since their order must not decide which one counts.
     */
    public Mono<Void> requireAgreement(List<CatalogName> names) {
        return Flux.fromIterable(names)
                .transform(inTurn(name -> metadata(name).onErrorComplete(Unreadable::isDamaged), 1))
                .filter(found -> found.extent() == Extent.WHOLE)
                .collectList()
                // The conversion of a corrupt object reports it.
                .flatMap(all -> encrypted.oneOf(all, (corrupt, why) -> {}))
                .then();
    }

    private Mono<EncryptedSegment> metadata(CatalogName name) {
        return repository.objects().exactly().facts(name.objectName()).map(facts -> EncryptedSegment.of(name, facts));
    }

    /**
     * Converts one segment.
     *
     * @return fails with {@code KeysFailed} if its keys cannot be fetched now, and with {@link IntegrityFailed} if the object
     *     does not contain the segment, or if other content has the normal name
     */
    public Mono<Outcome> convert(CatalogName name) {
        return metadata(name)
                .flatMap(found -> normalForm(found)
                        .flatMap(normal -> compared(found, normal))
                        .switchIfEmpty(Mono.defer(() -> stored(found)).thenReturn(Outcome.CONVERTED)));
    }

    /**
     * Returns the facts of a whole segment's normal form; empty if there is none. The name of a partial segment's normal form
     * is known only after decryption.
     */
    private Mono<Facts> normalForm(EncryptedSegment found) {
        return found.extent() == Extent.PARTIAL
                ? Mono.empty()
                : repository
                        .objects()
                        .facts(ObjectNames.segment(system, found.segment()))
                        .onErrorResume(ObjectMissing.class, missing -> Mono.empty())
                        // The push then stores the segment beside that object.
                        .onErrorResume(ForeignObject.class, foreign -> Mono.empty());
    }

    private Mono<Outcome> compared(EncryptedSegment found, Facts normal) {
        if (normal.text("asFound").filter(found.objectName().value()::equals).isPresent()) {
            return Mono.just(Outcome.THERE_ALREADY);
        }
        return encrypted.sha256(found).map(sha256 -> {
            if (!sha256.equals(normal.sha256())) {
                throw new IntegrityFailed(
                        found.objectName() + " decrypts to sha256 " + sha256 + ", but " + found.segment()
                                + " is stored with " + normal.sha256() + " from node "
                                + normal.text("node").orElse("unknown"),
                        "two servers archived one timeline: find out which one is right");
            }
            return Outcome.THERE_ALREADY;
        });
    }

    /**
     * Returns the name of the segment's normal form, after both objects were read whole and have the same plaintext. Empty if
     * there is no such normal form.
     *
     * @return fails with {@code KeysFailed} if the keys cannot be fetched now, and with {@link IntegrityFailed} if the object
     *     does not contain the segment
     */
    public Mono<ObjectName> readBack(CatalogName name) {
        return metadata(name)
                .flatMap(found -> encrypted
                        .sha256(found)
                        .flatMap(sha256 -> normalNames(found)
                                .filterWhen(
                                        normal -> repository
                                                .objects()
                                                .verified(normal)
                                                .map(facts -> facts.sha256().equals(sha256))
                                                .onErrorResume(ObjectMissing.class, missing -> Mono.just(false))
                                                .onErrorResume(Unreadable::isDamaged, damage -> Mono.just(false)),
                                        1)
                                .next()));
    }

    private Flux<ObjectName> normalNames(EncryptedSegment found) {
        return found.extent() == Extent.WHOLE
                ? Flux.just(ObjectNames.segment(system, found.segment()))
                : repository.objects().names(ObjectNames.partialPrefix(system, found.segment()));
    }

    private Mono<Void> stored(EncryptedSegment found) {
        return encrypted.history(found).flatMap(history -> {
            SegmentFlow.Segment segment = new SegmentFlow.Segment(
                    found.segment(), found.extent(), found.name().node(), found.capture(), found, null);
            WalFileName file = found.extent() == Extent.PARTIAL
                    ? new WalFileName.Partial(found.segment())
                    : new WalFileName.Segment(found.segment());
            PreparedFile offering = new PreparedFile(
                    file,
                    null,
                    () -> encrypted.stored(found).transform(encrypted.decryption(found, history)),
                    segments.in(segment, history, encrypted.stored(found), encrypted.decryption(found, history)));
            // The repository already has the capture of the keys, and accepts this cluster.
            return new RepositoryPush(repository, system, offering, events).run();
        });
    }

    @Override
    public void close() {
        encrypted.close();
    }
}
