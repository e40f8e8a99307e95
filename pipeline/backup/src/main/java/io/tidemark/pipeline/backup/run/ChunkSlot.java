package io.tidemark.pipeline.backup.run;

import com.github.luben.zstd.Zstd;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Memory for one chunk, as it was read and compressed. Allocating such large arrays is slow, so slots are used again. A slot
 * belongs to one chunk from reading until the chunk lies in a pack.
 */
public final class ChunkSlot {
    private static final int ROOM = (int) Zstd.compressBound(ChunkReference.MAX_CHUNK_BYTES);

    private byte[] plain;
    private byte[] packed;

    private ChunkSlot(int room) {
        plain = new byte[room];
        packed = new byte[room];
    }

    /** Returns a slot for a small file only. It is not used again. */
    public static ChunkSlot forSmall(int length) {
        // Zstandard's bound is the length, a 256th of it, and at most 64 bytes.
        return new ChunkSlot(length + (length >> 8) + 64);
    }

    /** Gives the slot to the next chunk, if it is large enough for any. */
    public void returnTo(ConcurrentLinkedQueue<ChunkSlot> free) {
        if (plain.length == ROOM) {
            free.add(this);
        }
    }

    /** Returns the array for the chunk as it was read. {@link #swap} exchanges the array. */
    public byte[] plain() {
        return plain;
    }

    /** Returns the array for the compressed chunk. {@link #swap} exchanges the array. */
    public byte[] packed() {
        return packed;
    }

    /**
     * Exchanges the two arrays. Used after pages were decrypted into the array for compressed bytes, so that they need not be
     * copied back.
     */
    public void swap() {
        byte[] opened = packed;
        packed = plain;
        plain = opened;
    }

    /** Returns a free slot, or a new one if there is none. */
    public static ChunkSlot from(ConcurrentLinkedQueue<ChunkSlot> free) {
        ChunkSlot slot = free.poll();
        return slot == null ? new ChunkSlot(ROOM) : slot;
    }
}
