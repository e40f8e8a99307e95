package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.segments.StoredHistory;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.pipeline.stage.CheckWal;
import io.tidemark.pipeline.stage.DigestStage;
import io.tidemark.pipeline.stage.WalCipherStage;
import io.tidemark.pipeline.stage.WrittenEnd;
import io.tidemark.pipeline.tde.AsFoundKeys;
import io.tidemark.pipeline.tde.AsFoundSegment;
import io.tidemark.pipeline.tde.CaptureReader;
import io.tidemark.pipeline.tde.InternalKeys;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.wal.SegmentCheck;
import io.tidemark.pipeline.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectName;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the segments of one repository that are stored as they were found, encrypted by pg_tde. It decrypts them with the keys
 * of the node that they come from. Close it to wipe the keys.
 */
final class AsFoundWal implements AutoCloseable {
    private final Repository repository;
    private final SystemIdentifier system;
    private final EventLog events;
    private final Function<TimelineId, Mono<TimelineHistory>> histories;
    private final AsFoundKeys keys;

    /** @param principals asked only if the repository has no internal keys of pg_tde */
    AsFoundWal(Repository repository, SystemIdentifier system, PrincipalKeys principals, EventLog events) {
        this.repository = repository;
        this.system = system;
        this.events = events;
        this.histories = timeline -> StoredHistory.orNone(repository.objects(), system, timeline);
        this.keys = new AsFoundKeys(new CaptureReader(repository.objects(), system), principals);
    }

    /** Returns whether an object of this name is such a segment, under its own name or beside a foreign object. */
    static boolean isAsFound(CatalogName name) {
        return name.original() instanceof CatalogName.AsFound;
    }

    /** Returns one object for a segment that several nodes may have stored, as {@link #agreed} does. */
    Mono<AsFoundSegment> of(WalSegmentName segment, Extent extent) {
        return agreed(
                repository
                        .objects()
                        .names(ObjectNames.asFoundPrefix(system, segment))
                        .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                        .filter(AsFoundWal::isAsFound),
                extent);
    }

    /** Reads the facts of such an object. */
    Mono<AsFoundSegment> found(CatalogName name) {
        return repository.objects().exactly().facts(name.objectName()).map(facts -> AsFoundSegment.of(name, facts));
    }

    /**
     * Returns the decrypted segment, given. It is not checked: with wrong keys it is noise. Fails with {@code KeysFailed}
     * before the first byte if the keys cannot be fetched.
     */
    Flux<ByteBuf> opened(AsFoundSegment found) {
        return keys.of(found).flatMapMany(opening -> opened(found, opening));
    }

    @Override
    public void close() {
        keys.close();
    }

    private Flux<ByteBuf> opened(AsFoundSegment found, InternalKeys opening) {
        WalCipherStage cipher = new WalCipherStage(opening.wal(), found.segment(), found.size());
        if (found.extent() == Extent.WHOLE) {
            return cipher.open(stored(found));
        }
        return history(found)
                .flatMap(history -> WrittenEnd.of(found.segment(), history, cipher.open(stored(found))))
                .flatMapMany(end -> cipher.writtenUpTo(end).open(stored(found)));
    }

    private Flux<ByteBuf> stored(AsFoundSegment found) {
        return repository
                .objects()
                .exactly()
                .file(found.objectName(), found.size().bytes(), facts -> {});
    }

    /** Returns the history of the segment's timeline. */
    Mono<TimelineHistory> history(AsFoundSegment found) {
        return histories.apply(found.segment().timeline());
    }

    /**
     * Returns the decrypted segment and checks it on the way. Ends with {@link IntegrityFailed} if it is not the segment that
     * its name says.
     */
    Flux<ByteBuf> checked(AsFoundSegment found) {
        return history(found).flatMapMany(history -> {
            SegmentCheck check = new SegmentCheck(found.segment(), found.extent(), system.value(), history);
            return opened(found).transform(new CheckWal(check)::apply);
        });
    }

    /**
     * Returns one of several objects of one segment, whose plaintext must be the same. A single one is not read. Objects that
     * cannot be decrypted are passed over, since the keys of a node may be lost for ever. Damaged objects are passed over too,
     * and reported. Fails if no object is left.
     */
    Mono<AsFoundSegment> agreed(Flux<CatalogName> names, Extent extent) {
        return Mono.defer(() -> {
            PassedOver passedOver = new PassedOver();
            return names.transform(inTurn(name -> passedOver.unless(name.objectName(), found(name)), 1))
                    .filter(found -> found.extent() == extent)
                    .collectList()
                    .flatMap(found -> found.size() < 2
                            ? Mono.justOrEmpty(found.stream().findFirst())
                            : compared(found, passedOver))
                    .doOnNext(passedOver::tell)
                    .switchIfEmpty(Mono.defer(passedOver::failure));
        });
    }

    private Mono<AsFoundSegment> compared(List<AsFoundSegment> found, PassedOver passedOver) {
        return Flux.fromIterable(found)
                .transform(inTurn(
                        one -> passedOver.unless(one.objectName(), sha256(one).map(sha256 -> new Opened(one, sha256))),
                        1))
                .collectList()
                .flatMap(opened -> Mono.justOrEmpty(only(opened)));
    }

    private static Optional<AsFoundSegment> only(List<Opened> opened) {
        if (opened.stream().map(Opened::sha256).distinct().count() > 1) {
            throw new IntegrityFailed(
                    "segments of two servers differ: "
                            + opened.stream()
                                    .map(one -> one.found().objectName() + " has sha256 " + one.sha256())
                                    .collect(Collectors.joining(", ")),
                    "two servers archived one timeline: find out which one is right");
        }
        return opened.stream().map(Opened::found).findFirst();
    }

    private record Opened(AsFoundSegment found, String sha256) {}

    /** Objects that cannot be used now, and why. Not for several threads at a time. */
    private final class PassedOver {
        private final Map<ObjectName, KeysFailed> closed = new LinkedHashMap<>();
        private final Map<ObjectName, Throwable> damaged = new LinkedHashMap<>();

        <T> Mono<T> unless(ObjectName name, Mono<T> used) {
            return used.onErrorResume(KeysFailed.class, why -> Mono.fromRunnable(() -> closed.put(name, why)))
                    .onErrorResume(
                            Unreadable::isDamaged,
                            why -> repository
                                    .objects()
                                    .met(name)
                                    .then(Mono.fromRunnable(() -> damaged.put(name, why))));
        }

        void tell(AsFoundSegment used) {
            damaged.forEach((name, why) -> events.report(Event.of(ArchiveEvent.FOREIGN_READ)
                    .with("object", name)
                    .with("used", used.objectName())
                    .with("why", SystemWords.of(why))));
        }

        /**
         * Returns the failure of an object that was passed over; empty if there was none. A failure that may pass comes first,
         * since then it is worth asking again.
         */
        <T> Mono<T> failure() {
            return Stream.concat(closed.values().stream(), damaged.values().stream())
                    .min(Comparator.comparing(why -> why instanceof KeysFailed keys && keys.isTransient() ? 0 : 1))
                    .map(Mono::<T>error)
                    .orElseGet(Mono::empty);
        }
    }

    /** Returns the SHA-256 of the plaintext in hex, after reading all of it. */
    Mono<String> sha256(AsFoundSegment found) {
        return Mono.defer(() -> {
            DigestStage digest = new DigestStage();
            return Buffers.drained(digest.apply(checked(found)))
                    .then(digest.digest())
                    .map(learned -> learned.sha256());
        });
    }
}
