package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.function.Tuple2;

/**
 * The keys for segments that are stored encrypted. Each key is requested once; closing this wipes all of them.
 *
 * <p>If a key provider does not answer, it is asked again for the next segment, until a minute has been lost in this way. So a
 * long outage does not delay every segment.
 */
final class EncryptedWalKeys implements AutoCloseable {
    private static final long MOST_IN_VAIN = Duration.ofMinutes(1).toMillis();

    private final CapturedKeys keys;
    private final AtomicLong inVain = new AtomicLong();
    private final Map<List<Object>, Mono<InternalKeys>> asked = new ConcurrentHashMap<>();
    private final Queue<InternalKeys> opened = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /** @param principals used only if the internal keys were not stored */
    EncryptedWalKeys(CaptureReader captures, PrincipalKeys principals) {
        this.keys = new CapturedKeys(captures, principals);
    }

    /** Returns the keys for a segment, lent until this is closed. Fails with {@link KeysFailed} if they are not available. */
    Mono<InternalKeys> of(EncryptedSegment segment) {
        List<Object> which = List.of(segment.name().node(), segment.capture());
        return asked.computeIfAbsent(
                        which,
                        unasked -> Mono.defer(() -> keys.of(segment.name().node(), segment.capture()))
                                .materialize()
                                .elapsed()
                                .doOnNext(answer -> forget(
                                        which, answer.getT1(), answer.getT2().getThrowable()))
                                .map(Tuple2::getT2)
                                .<InternalKeys>dematerialize()
                                .doOnNext(this::own)
                                .cache())
                // The capture may also have a newer range, whose key this segment does not need.
                .onErrorResume(
                        KeysFailed.class,
                        why -> keys.ofEarlier(
                                        segment.name().node(), segment.capture(), ranges -> opens(ranges, segment))
                                .doOnNext(this::own)
                                .switchIfEmpty(Mono.error(why)))
                .doOnNext(keys -> requireRange(keys, segment));
    }

    private static boolean opens(WalRangeTable ranges, EncryptedSegment segment) {
        WalSegmentName name = segment.segment();
        return ranges.part(
                        new WalLocation(name.timeline(), name.start(segment.size())),
                        segment.size().bytes())
                .isOpen();
    }

    /** Refuses a segment whose own range has a damaged key. Segments in other ranges can still be decrypted. */
    private static void requireRange(InternalKeys keys, EncryptedSegment segment) {
        if (!opens(keys.wal(), segment)) {
            throw new KeysFailed(
                    "the key of " + segment.segment() + " was damaged in " + TdeFiles.DIRECTORY + "/"
                            + TdeFiles.WAL_KEYS + " when the segment was archived, and no earlier capture has it",
                    "another node, or a backup of the data directory, may have the segment or the file as it was");
        }
    }

    private void forget(List<Object> which, long millis, @Nullable Throwable failure) {
        if (failure instanceof KeysFailed why && why.isTransient() && inVain.addAndGet(millis) < MOST_IN_VAIN) {
            asked.remove(which);
        }
    }

    /** The caller may have closed this before the answer arrives. */
    private void own(InternalKeys arrived) {
        opened.add(arrived);
        if (closed) {
            arrived.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        opened.forEach(InternalKeys::close);
    }
}
