package io.tidemark.pipeline.repository.catalog.manifest;

/**
 * Says where a chunk is stored: in a range of a pack's content that is one Zstandard frame. In JSON it is {@code [pack, offset,
 * stored length, length]}.
 *
 * @param pack the pack's number in the manifest
 * @param offset of the frame in the pack's content, in bytes
 * @param storedLength length of the frame, in bytes
 * @param length length of the expanded chunk, in bytes; a frame that expands to more is damaged
 */
public record ChunkReference(int pack, long offset, int storedLength, int length) {
    /** The largest chunk of a file, in bytes. */
    public static final int MAX_CHUNK_BYTES = 1 << 20;
    /** The largest layout, in bytes; a layout is stored as a chunk too. */
    public static final int MAX_LAYOUT_BYTES = 64 << 20;

    /** A Zstandard frame of data that cannot be compressed is longer than the data by at most this and one part in 128. */
    private static final int FRAME_OVERHEAD = 1024;

    public ChunkReference {
        if (pack < 1 || pack > 99_999_999) {
            throw new IllegalArgumentException("invalid pack number: " + pack);
        }
        if (length < 1 || length > MAX_LAYOUT_BYTES) {
            throw new IllegalArgumentException("chunk of " + length + " bytes");
        }
        if (offset < 0 || storedLength < 1 || storedLength > length + (length >> 7) + FRAME_OVERHEAD) {
            throw new IllegalArgumentException(
                    "chunk stored in " + storedLength + " bytes at offset " + offset + " of its pack");
        }
    }

    /** Returns the offset after the frame. */
    public long end() {
        return offset + storedLength;
    }
}
