package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Encrypts or decrypts a segment as pg_tde does. The buffers are changed in place and passed on, given, so that no second copy
 * of the plaintext exists. They may be cut anywhere, but have to start with the first byte of the segment. Runs on the thread
 * that brings the bytes, since the cipher is faster than the checks around it. For any number of subscriptions.
 */
public final class WalCipherStage {
    private final WalRangeTable ranges;
    private final WalSegmentName segment;
    private final WalSegmentSize size;
    private final Lsn end;

    /** @param ranges lent, with the keys that the segment needs, until every flux has ended */
    public WalCipherStage(WalRangeTable ranges, WalSegmentName segment, WalSegmentSize size) {
        this(ranges, segment, size, segment.end(size));
    }

    private WalCipherStage(WalRangeTable ranges, WalSegmentName segment, WalSegmentSize size, Lsn end) {
        this.ranges = ranges;
        this.segment = segment;
        this.size = size;
        this.end = end;
    }

    /**
     * Returns a stage for a segment that was not written to its end. From that position on it gives zeros that are not
     * encrypted. In plain, the unwritten bytes would be noise. Encrypted zeros would reveal the keystream with which the rest
     * of the segment is encrypted later.
     */
    public WalCipherStage writtenUpTo(Lsn position) {
        return new WalCipherStage(ranges, segment, size, position);
    }

    /** Decrypts what pg_tde has written. */
    public Flux<ByteBuf> decrypt(Flux<ByteBuf> found) {
        return MachineFlux.inline(found, () -> new Ciphering(WalCipher::decrypt));
    }

    /** Does the same for a segment that may be partial. Such a one is read twice, because only its records show where it ends. */
    public Flux<ByteBuf> decrypt(Flux<ByteBuf> found, SegmentCheck.Extent extent, TimelineHistory history) {
        return extent == SegmentCheck.Extent.WHOLE
                ? decrypt(found)
                : WrittenEnd.of(segment, history, decrypt(found))
                        .flatMapMany(written -> writtenUpTo(written).decrypt(found));
    }

    /** Encrypts plain WAL as pg_tde would have written it. */
    public Flux<ByteBuf> encrypt(Flux<ByteBuf> plain) {
        return MachineFlux.inline(plain, () -> new Ciphering(WalCipher::encrypt));
    }

    private interface Direction {
        void apply(WalCipher cipher, WalLocation start, ByteBuffer wal);
    }

    private final class Ciphering implements ByteMachine {
        private final Direction direction;
        private final WalCipher cipher = new WalCipher(
                ranges.part(new WalLocation(segment.timeline(), segment.start(size)), size.bytes()), size);
        private Lsn position = segment.start(size);
        private final PassingBuffer passing = new PassingBuffer();

        Ciphering(Direction direction) {
            this.direction = direction;
        }

        @Override
        public void offer(ByteBuf input) {
            passing.hold(input);
            int length = input.readableBytes();
            int written = position.isBefore(end) ? (int) Math.min(length, end.distanceFrom(position)) : 0;
            direction.apply(
                    cipher,
                    new WalLocation(segment.timeline(), position),
                    input.nioBuffer(input.readerIndex(), written));
            input.setZero(input.readerIndex() + written, length - written);
            position = position.plus(length);
        }

        @Override
        public void end() {
            // The check of the segment decides how long it has to be.
        }

        @Override
        public @Nullable ByteBuf poll() {
            return passing.take();
        }

        @Override
        public void close() {
            cipher.close();
            passing.release();
        }
    }
}
