package io.tidemark.pipeline.keys.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads archived segments that pg_tde still encrypts, with the keys of the node that archived them. Close it to wipe the keys. */
public final class EncryptedWal implements AutoCloseable {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final EncryptedWalKeys keys;

    /** @param principals asked only if the repository has no internal keys of pg_tde */
    public EncryptedWal(SealedObjects objects, SystemIdentifier system, PrincipalKeys principals) {
        this.objects = objects;
        this.system = system;
        this.keys = new EncryptedWalKeys(new CaptureReader(objects, system), principals);
    }

    /** Emits the segment as the server has written it, given. */
    public Flux<ByteBuf> stored(EncryptedSegment segment) {
        return objects.exactly()
                .file(segment.objectName(), segment.size().bytes(), facts -> {})
                .onErrorResume(
                        Unreadable::isDamaged,
                        why -> objects.met(segment.objectName()).then(Mono.error(why)));
    }

    /** Returns the stage that decrypts those bytes. It fails with {@link KeysFailed} before the first byte if the keys are not available. */
    public UnaryOperator<Flux<ByteBuf>> decryption(EncryptedSegment segment, TimelineHistory history) {
        return stored -> keys.of(segment)
                .flatMapMany(found -> new WalCipherStage(found.wal(), segment.segment(), segment.size())
                        .decrypt(stored, segment.extent(), history));
    }

    /** Emits the history of the segment's timeline. If that cannot be read, any earlier timeline may be an ancestor. */
    public Mono<TimelineHistory> history(EncryptedSegment segment) {
        TimelineId timeline = segment.segment().timeline();
        return StoredHistory.orNone(objects, system, timeline)
                .onErrorComplete(Unreadable::isDamaged)
                .filter(history -> !history.ancestors().isEmpty())
                .defaultIfEmpty(TimelineHistory.assumed(timeline));
    }

    /** Emits the decrypted segment, given. pg_tde does not authenticate WAL, so only the check shows a wrong key: it ends with {@link IntegrityFailed}. */
    public Flux<ByteBuf> content(EncryptedSegment segment) {
        return history(segment).flatMapMany(history -> {
            CheckWal check =
                    new CheckWal(new SegmentCheck(segment.segment(), segment.extent(), system.value(), history));
            return stored(segment).transform(decryption(segment, history)).transform(check::apply);
        });
    }

    /** Emits the SHA-256 of that content, in hex. */
    public Mono<String> sha256(EncryptedSegment segment) {
        return Mono.defer(() -> {
            DigestStage digest = new DigestStage();
            return Buffers.drained(digest.apply(content(segment)))
                    .then(digest.digest())
                    .map(ContentDigest::sha256);
        });
    }

    /**
     * Emits one of the objects of a segment, whose contents must be the same. A single one is not read. Corrupt objects are passed over. So are
     * those that cannot be decrypted, because the keys of a node may be lost for ever. Fails if none is left.
     *
     * @param passedOver hears of the corrupt ones
     */
    public Mono<EncryptedSegment> oneOf(List<EncryptedSegment> all, BiConsumer<ObjectName, Throwable> passedOver) {
        if (all.size() < 2) {
            return Flux.fromIterable(all).next();
        }
        return Mono.defer(() -> {
            List<Throwable> failures = new ArrayList<>();
            return Flux.fromIterable(all)
                    .transform(inTurn(
                            one -> sha256(one)
                                    .map(sha256 -> Map.entry(one, sha256))
                                    .doOnError(Unreadable::isDamaged, why -> passedOver.accept(one.objectName(), why))
                                    .doOnError(failures::add)
                                    .onErrorComplete(Unreadable::isDamagedOrWithoutKey),
                            1))
                    .collectList()
                    .flatMap(read -> read.isEmpty()
                            ? Mono.error(Collections.min(failures, Comparator.comparing(EncryptedWal::rank)))
                            : Mono.just(firstOfEqual(read)));
        });
    }

    /** A failure that may pass is reported first, because then it is worth asking again. A missing object must not hide any other failure. */
    private static int rank(Throwable failure) {
        if (failure instanceof KeysFailed why) {
            return why.isTransient() ? 0 : 1;
        }
        return failure instanceof ObjectMissing ? 3 : 2;
    }

    private static EncryptedSegment firstOfEqual(List<Map.Entry<EncryptedSegment, String>> read) {
        if (read.stream().map(Map.Entry::getValue).distinct().count() > 1) {
            throw new IntegrityFailed(
                    "segments of two servers differ: "
                            + read.stream()
                                    .map(one -> one.getKey().objectName() + " has sha256 " + one.getValue())
                                    .collect(Collectors.joining(", ")),
                    "two servers archived one timeline: find out which one is right");
        }
        return read.get(0).getKey();
    }

    @Override
    public void close() {
        keys.close();
    }
}
