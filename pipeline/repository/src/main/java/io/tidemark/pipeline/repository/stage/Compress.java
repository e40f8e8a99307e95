package io.tidemark.pipeline.repository.stage;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Compresses bytes into Zstandard frames. Each frame holds at most {@link #FRAME_BYTES} of plain bytes, and states its size and
 * a checksum. The size stands at the front, so a frame is compressed when all of it is there; frames of 1 MiB keep the memory
 * for that small, for readers too. Empty input gives one empty frame. {@code docs/FORMAT.md} describes the format.
 *
 * <p>Holds the input and the output of one frame, about 2 MiB. Output: given, heap, at most 64 KiB each, in order. Runs on the
 * CPU scheduler. For any number of subscriptions.
 */
public final class Compress {
    public static final int FRAME_BYTES = 1 << 20;
    static final int BUFFER_BYTES = 1 << 16;
    private static final int MOST_PACKED = (int) Zstd.compressBound(FRAME_BYTES);

    private final int level;
    private final Scheduler cpu;

    /** @param level of Zstandard, 1 to 19. Higher levels would need readers with more than 8 MiB of memory for a window */
    public Compress(int level, Scheduler cpu) {
        if (level < 1 || level > 19) {
            throw new IllegalArgumentException("compression level " + level + ", expected 1 to 19");
        }
        this.level = level;
        this.cpu = cpu;
    }

    /**
     * Returns how much more memory one compression takes at this level than at the lowest ones, rounded up. It is for Zstandard's
     * tables, outside of the heap.
     */
    public static long extraBytes(int level) {
        return level <= 4 ? 0 : level <= 12 ? 12L << 20 : 20L << 20;
    }

    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.on(cpu, source, () -> new Compressing(level));
    }

    /** Returns a compressor for many small files that are in memory. It works on the caller's thread. */
    public Small forSmallFiles() {
        return new Small(newContext(level));
    }

    /** Returns a context that makes frames as the format asks for them. The caller closes it. */
    public static ZstdCompressCtx newContext(int level) {
        return new ZstdCompressCtx()
                .setLevel(level)
                .setChecksum(true)
                .setContentSize(true)
                .setDictID(false);
    }

    /** Keeps Zstandard's context, which takes longer to make than a few pages take to compress. For one thread at a time. */
    public static final class Small implements AutoCloseable {
        private final ZstdCompressCtx context;

        private Small(ZstdCompressCtx context) {
            this.context = context;
        }

        /** @param plain at most {@link #FRAME_BYTES}; lent */
        public byte[] frame(byte[] plain) {
            return context.compress(plain);
        }

        @Override
        public void close() {
            context.close();
        }
    }

    /**
     * The frame lies outside of the heap. While the native library works on an array in the heap, Java cannot collect garbage,
     * and all threads may have to wait.
     */
    private static final class Compressing implements ByteMachine {
        private final ZstdCompressCtx context;
        private final ByteBuf plain = ByteBufAllocator.DEFAULT.directBuffer(FRAME_BYTES, FRAME_BYTES);
        private final ByteBuf packed = ByteBufAllocator.DEFAULT.directBuffer(MOST_PACKED, MOST_PACKED);
        private boolean anyFrame;
        private boolean ended;
        private @Nullable ByteBuf input;

        Compressing(int level) {
            context = newContext(level);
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
                if (packed.isReadable()) {
                    int length = Math.min(BUFFER_BYTES, packed.readableBytes());
                    return ByteBufAllocator.DEFAULT.heapBuffer(length, length).writeBytes(packed, length);
                }
                if (!plain.isWritable() || (ended && (plain.isReadable() || !anyFrame))) {
                    compressFrame();
                } else if (!take()) {
                    return null;
                }
            }
        }

        private void compressFrame() {
            packed.clear();
            ByteBuffer into = packed.internalNioBuffer(0, MOST_PACKED);
            ByteBuffer from = plain.internalNioBuffer(0, plain.readableBytes());
            packed.writerIndex(context.compressDirectByteBuffer(
                    into, into.position(), into.remaining(), from, from.position(), from.remaining()));
            plain.clear();
            anyFrame = true;
        }

        /** Moves input into the frame. Returns false if there is no input. */
        private boolean take() {
            ByteBuf from = input;
            if (from == null) {
                return false;
            }
            plain.writeBytes(from, Math.min(from.readableBytes(), plain.writableBytes()));
            if (!from.isReadable()) {
                input = null;
                from.release();
            }
            return true;
        }

        @Override
        public void close() {
            context.close();
            plain.release();
            packed.release();
            ByteBuf unread = input;
            input = null;
            if (unread != null) {
                unread.release();
            }
        }
    }
}
