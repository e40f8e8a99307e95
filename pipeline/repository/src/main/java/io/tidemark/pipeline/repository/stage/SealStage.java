package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.crypto.seal.SealHeader;
import io.tidemark.crypto.seal.Sealer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Seals content into an object: a header, followed by sealed segments ({@code docs/FORMAT.md}). For one subscription, since
 * salt and nonce must never be used twice. {@link #header} identifies this attempt to write the object.
 *
 * <p>Holds one plain segment: the last one is sealed differently, and only the end of the source shows which is the last.
 * Output: given, heap, one buffer for each sealed segment, in order. Runs on the CPU scheduler.
 */
public final class SealStage {
    private final Sealer sealer;
    private final Scheduler cpu;

    public SealStage(Sealer sealer, Scheduler cpu) {
        this.sealer = sealer;
        this.cpu = cpu;
    }

    /** Returns the first 40 bytes of the object, which no other attempt to write it has. */
    public SealHeader header() {
        return sealer.header();
    }

    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.on(cpu, source, () -> new Sealing(sealer));
    }

    /** Does the same on the threads that bring the signals. Use it only for a few pages. */
    public Flux<ByteBuf> applyAtOnce(Flux<ByteBuf> source) {
        return MachineFlux.inline(source, () -> new Sealing(sealer));
    }

    private static final class Sealing implements ByteMachine {
        private final Sealer sealer;
        private final ByteBuffer plain = ByteBuffer.allocate(SealGeometry.PLAINTEXT);
        private @Nullable ByteBuf input;
        private boolean begun;
        private boolean ended;
        private boolean lastSealed;

        Sealing(Sealer sealer) {
            this.sealer = sealer;
            plain.limit(sealer.nextPlaintextLength());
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
                ByteBuf from = input;
                if (from != null && !from.isReadable()) {
                    input = null;
                    from.release();
                    from = null;
                }
                if (from == null) {
                    if (ended && !lastSealed) {
                        lastSealed = true;
                        return sealSegment();
                    }
                    return null;
                }
                if (!plain.hasRemaining()) {
                    return sealSegment();
                }
                int limit = plain.limit();
                plain.limit(plain.position() + Math.min(plain.remaining(), from.readableBytes()));
                from.readBytes(plain);
                plain.limit(limit);
            }
        }

        private ByteBuf sealSegment() {
            plain.flip();
            ByteBuf out = ByteBufAllocator.DEFAULT.heapBuffer(SealGeometry.SEGMENT_BYTES, SealGeometry.SEGMENT_BYTES);
            if (!begun) {
                begun = true;
                out.writeBytes(sealer.header().bytes());
            }
            int length = plain.remaining() + SealGeometry.TAG_BYTES;
            ByteBuffer sealed = out.nioBuffer(out.writerIndex(), length);
            if (lastSealed) {
                sealer.sealLast(plain, sealed);
            } else {
                sealer.seal(plain, sealed);
                plain.clear().limit(sealer.nextPlaintextLength());
            }
            return out.writerIndex(out.writerIndex() + length);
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
