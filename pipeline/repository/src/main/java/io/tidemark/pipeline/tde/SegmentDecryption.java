package io.tidemark.pipeline.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.layout.CaptureName;
import io.tidemark.pipeline.catalog.sealed.EncryptedSegments;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.stage.CheckWal;
import io.tidemark.pipeline.stage.WalCipherStage;
import io.tidemark.pipeline.wal.SegmentCheck;
import io.tidemark.pipeline.wal.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Decrypts archived segments that are still encrypted by pg_tde, with the keys of the node that archived them. It holds keys only
 * while a segment is read. A key server that did not answer is not asked again, so that a search does not wait at each segment.
 */
public final class SegmentDecryption implements EncryptedSegments {
    /** The first page shows whether the keys fit. */
    private static final int BEGINNING_BYTES = 8192;

    private final Supplier<PrincipalKeys> principals;
    private final Map<CaptureName, KeysFailed> unanswered = new ConcurrentHashMap<>();

    /** @param principals asked only if the repository does not have the internal keys */
    public SegmentDecryption(Supplier<PrincipalKeys> principals) {
        this.principals = principals;
    }

    @Override
    public Flux<ByteBuf> decrypted(SealedObjects objects, List<SegmentForm> forms) {
        return Flux.defer(() -> {
            List<AsFoundSegment> found = forms.stream()
                    .map(form -> AsFoundSegment.of(form.name(), form.facts()))
                    .toList();
            AsFoundSegment first = found.get(0);
            KeysFailed known = unanswered.get(first.capture());
            if (known != null) {
                return Flux.error(known);
            }
            return Flux.using(
                            () -> new AsFoundKeys(
                                    new CaptureReader(objects, first.name().system()),
                                    principals.get().orNone()),
                            keys -> (found.size() == 1 ? Mono.just(first) : firstReadable(objects, found, keys))
                                    .flatMapMany(one -> checked(objects, one, keys)))
                    .doOnError(KeysFailed.class, why -> {
                        if (why.isTransient()) {
                            unanswered.put(first.capture(), why);
                        }
                    });
        });
    }

    /**
     * Emits the first object whose first page can be decrypted. Fails with the error of the first one if none can.
     *
     * @param found objects of one segment, at least one
     */
    public static Mono<AsFoundSegment> firstReadable(
            SealedObjects objects, List<AsFoundSegment> found, AsFoundKeys keys) {
        return Mono.defer(() -> {
            List<Throwable> failures = new ArrayList<>();
            return Flux.fromIterable(found)
                    .transform(inTurn(
                            one -> checked(objects, one, keys)
                                    .map(SegmentDecryption::released)
                                    .scan(0L, Long::sum)
                                    .takeUntil(read -> read >= BEGINNING_BYTES)
                                    .then(Mono.just(one))
                                    .onErrorResume(
                                            Unreadable::isDamagedOrWithoutKey,
                                            why -> Mono.fromRunnable(() -> failures.add(why))),
                            1))
                    .next()
                    .switchIfEmpty(Mono.error(() -> failures.get(0)));
        });
    }

    /** pg_tde does not authenticate WAL. With a wrong key the result is noise, which only the check of its pages shows. */
    private static Flux<ByteBuf> checked(SealedObjects objects, AsFoundSegment found, AsFoundKeys keys) {
        WalSegmentName segment = found.segment();
        return keys.of(found)
                .flatMapMany(opening -> new WalCipherStage(opening.wal(), segment, found.size())
                        .open(objects.file(found.objectName(), found.size().bytes(), facts -> {}))
                        .transform(new CheckWal(new SegmentCheck(
                                segment,
                                SegmentCheck.Extent.WHOLE,
                                found.name().system().value(),
                                TimelineHistory.assumed(segment.timeline())))::apply));
    }

    private static long released(ByteBuf given) {
        long bytes = given.readableBytes();
        given.release();
        return bytes;
    }
}
