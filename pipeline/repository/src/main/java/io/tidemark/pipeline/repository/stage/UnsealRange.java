package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.seal.SealContext;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.crypto.seal.SealHeader;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.crypto.seal.SegmentPosition;
import io.tidemark.crypto.seal.Unsealer;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.sinks.ByteRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Decrypts a range of an object's content from the sealed segments that contain it. The caller knows the length of the object
 * from elsewhere: from a manifest, or because somebody reads up to the last segment, which opens only as the last one. So a
 * shortened object is noticed. {@code docs/FORMAT.md} describes the format.
 *
 * <p>Ends with {@link ForeignObject}, before anything is emitted, if no key opens the first segment; otherwise with {@link
 * IntegrityFailed}. Output: given, heap, in order. Runs on the CPU scheduler.
 */
public final class UnsealRange {
    private final List<SealingKey> keys;
    private final SealContext context;
    private final SealHeader header;
    private final ByteRange plain;
    private final long lastSegmentOfObject;
    private final Scheduler cpu;

    /**
     * @param keys newest first
     * @param plain range of the content; neither empty nor beyond its end
     * @param sealedLength length of the object
     */
    public UnsealRange(
            List<SealingKey> keys,
            SealContext context,
            SealHeader header,
            ByteRange plain,
            long sealedLength,
            Scheduler cpu) {
        this.keys = List.copyOf(keys);
        this.context = context;
        this.header = header;
        this.plain = plain;
        this.lastSegmentOfObject = SealGeometry.segmentsOfSealed(sealedLength) - 1;
        this.cpu = cpu;
    }

    /**
     * Returns the bytes of the object that contain a range of its content.
     *
     * @param plain neither empty nor beyond the end of the content
     */
    public static ByteRange sealedRange(ByteRange plain, long sealedLength) {
        long from = SealGeometry.sealedOffsetOfSegment(SealGeometry.segmentOf(plain.offset()));
        long to = SealGeometry.sealedOffsetOfSegment(SealGeometry.segmentOf(plain.end() - 1) + 1);
        return ByteRange.of(from, Math.min(to, sealedLength) - from);
    }

    /** @param source exactly the bytes of {@link #sealedRange} */
    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.on(cpu, source, Unsealing::new);
    }

    private final class Unsealing implements ByteMachine {
        private final ByteBuffer sealed = ByteBuffer.allocate(SealGeometry.SEGMENT_BYTES);
        private long segment = SealGeometry.segmentOf(plain.offset());
        private @Nullable ByteBuf input;
        private @Nullable Unsealer unsealer;
        private boolean ended;

        Unsealing() {
            sealed.limit(SealGeometry.sealedBytesOfSegment(segment));
        }

        @Override
        public void offer(ByteBuf next) {
            input = next;
        }

        @Override
        public void end() {
            ended = true;
        }

        @Override
        public @Nullable ByteBuf poll() {
            while (true) {
                if (!sealed.hasRemaining() || (ended && sealed.position() > 0)) {
                    return open();
                }
                ByteBuf from = input;
                if (from == null) {
                    if (ended && segment <= SealGeometry.segmentOf(plain.end() - 1)) {
                        throw new IntegrityFailed(
                                context.name() + " is corrupt: it is truncated before encrypted segment " + segment);
                    }
                    return null;
                }
                int limit = sealed.limit();
                sealed.limit(sealed.position() + Math.min(sealed.remaining(), from.readableBytes()));
                from.readBytes(sealed);
                sealed.limit(limit);
                if (!from.isReadable()) {
                    input = null;
                    from.release();
                }
            }
        }

        private ByteBuf open() {
            sealed.flip();
            int length = sealed.remaining() - SealGeometry.TAG_BYTES;
            if (length < 0) {
                throw new IntegrityFailed(
                        context.name() + " is corrupt: it is truncated in encrypted segment " + segment);
            }
            ByteBuf out = ByteBufAllocator.DEFAULT.heapBuffer(Math.max(length, 1));
            try {
                open(out.nioBuffer(0, length));
                out.writerIndex(length);
                trim(out);
            } catch (RuntimeException e) {
                out.release();
                throw e;
            }
            segment++;
            sealed.clear().limit(SealGeometry.sealedBytesOfSegment(segment));
            return out;
        }

        private void trim(ByteBuf out) {
            long at = SealGeometry.plainOffsetOfSegment(segment);
            if (out.readableBytes() < Math.min(plain.end() - at, out.capacity())) {
                throw new IntegrityFailed(context.name() + " is shorter than its length says");
            }
            out.writerIndex((int) Math.min(out.writerIndex(), plain.end() - at));
            out.readerIndex((int) Math.max(0, plain.offset() - at));
        }

        private void open(ByteBuffer to) {
            SegmentPosition position = segment == lastSegmentOfObject ? SegmentPosition.LAST : SegmentPosition.MIDDLE;
            Unsealer known = unsealer;
            if (known != null) {
                try {
                    known.open(segment, position, sealed, to);
                    return;
                } catch (AuthenticationFailed e) {
                    throw new IntegrityFailed(
                            context.name() + " is corrupt: encrypted segment " + segment + " cannot be decrypted", e);
                }
            }
            AuthenticationFailed last = null;
            for (SealingKey key : keys) {
                Unsealer candidate = new Unsealer(key, context, header);
                try {
                    candidate.open(segment, position, sealed.duplicate(), to.duplicate());
                    unsealer = candidate;
                    return;
                } catch (AuthenticationFailed e) {
                    last = e;
                }
            }
            throw new ForeignObject(
                    context.name() + " is corrupt or forged: encrypted segment " + segment + " fails authentication",
                    last);
        }

        @Override
        public void close() {
            ByteBuf unread = input;
            input = null;
            if (unread != null) {
                unread.release();
            }
        }
    }
}
