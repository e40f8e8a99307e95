package io.tidemark.pipeline.restore.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.ReplayRules;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The bytes of one plain WAL segment that must be changed, a few for each record. Without these changes, replay would switch a
 * copy back to the origin's principal key, or create a tablespace in the origin's directory. They are found before the segment
 * is written, because its parts are written in any order.
 */
final class WalChanges {
    static final WalChanges NONE = new WalChanges(Collections.emptyNavigableMap());

    private final NavigableMap<Long, Byte> byOffset;

    private WalChanges(NavigableMap<Long, Byte> byOffset) {
        this.byOffset = byOffset;
    }

    /** @param plain the content of the segment, given. It is read to its end */
    static Mono<WalChanges> of(WalSegmentName segment, WalSegmentSize size, ReplayRules rules, Flux<ByteBuf> plain) {
        return Mono.defer(() -> {
            Lsn start = segment.start(size);
            NavigableMap<Long, Byte> found = new TreeMap<>();
            SegmentRewriter rewriter = SegmentRewriter.ofChanges(
                    segment, rules, (place, value) -> found.put(place.distanceFrom(start), value));
            return Buffers.fold(plain, () -> rewriter, (fed, buffer) -> fed.feed(buffer.nioBuffer()))
                    .map(fed -> {
                        fed.finish();
                        return found.isEmpty() ? NONE : new WalChanges(found);
                    });
        });
    }

    /**
     * Changes the bytes of one part.
     *
     * @param offset the position in the segment of the first byte, which is {@code bytes[from]}
     */
    void apply(byte[] bytes, int from, int length, long offset) {
        if (!byOffset.isEmpty()) {
            byOffset.subMap(offset, offset + length)
                    .forEach((place, value) -> bytes[from + (int) (place - offset)] = value);
        }
    }
}
