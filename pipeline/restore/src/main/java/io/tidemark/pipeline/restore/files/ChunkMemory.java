package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Lends memory for the bytes of a chunk, from when it is decompressed until it is written. Thread-safe. */
interface ChunkMemory {
    /** Returns the array of a buffer from {@link #arrays}. It holds exactly the chunk. */
    static byte[] arrayOf(ByteBuffer taken) {
        if (taken.arrayOffset() != 0) {
            throw new IllegalArgumentException("a part of an array");
        }
        return taken.array();
    }

    /** Returns a buffer with exactly {@code length} bytes from position 0 on. Their content is random. */
    ByteBuffer take(int length);

    /**
     * Takes a buffer back after its last use, so that another chunk can use it. A buffer that is not given back is freed by the
     * garbage collector.
     */
    void giveBack(ByteBuffer taken);

    /**
     * Returns memory outside of Java's heap that is used again and again. Each buffer begins at a page boundary, as {@link
     * DirectWriter} needs it.
     */
    static ChunkMemory outsideHeap() {
        return new Outside();
    }

    /** Returns memory for bytes that are changed before they are written. Most chunks have the greatest length, and their arrays are used again. */
    static ChunkMemory arrays() {
        return new OnHeap();
    }

    /** Keeps as many arrays as were in use at the same time. */
    final class OnHeap implements ChunkMemory {
        private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();

        private OnHeap() {}

        @Override
        public ByteBuffer take(int length) {
            ByteBuffer known = length == ChunkReference.MAX_CHUNK_BYTES ? free.poll() : null;
            return known == null ? ByteBuffer.allocate(length) : known.clear();
        }

        @Override
        public void giveBack(ByteBuffer taken) {
            if (taken.capacity() == ChunkReference.MAX_CHUNK_BYTES) {
                free.add(taken);
            }
        }
    }

    /** Keeps as many buffers as were in use at the same time. */
    final class Outside implements ChunkMemory {
        private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();

        private Outside() {}

        @Override
        public ByteBuffer take(int length) {
            ByteBuffer known = free.poll();
            if (known != null && known.capacity() >= length) {
                return known.clear().limit(length);
            }
            int room = Math.max(length, ChunkReference.MAX_CHUNK_BYTES);
            return ByteBuffer.allocateDirect(room + 2 * DirectWriter.BLOCK_BYTES)
                    .alignedSlice(DirectWriter.BLOCK_BYTES)
                    .limit(length);
        }

        @Override
        public void giveBack(ByteBuffer taken) {
            free.add(taken);
        }
    }
}
