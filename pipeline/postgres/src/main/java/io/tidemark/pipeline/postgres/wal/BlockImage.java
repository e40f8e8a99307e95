package io.tidemark.pipeline.postgres.wal;

/**
 * The image of a whole page in a record, without its bytes. PostgreSQL leaves out the unused middle of the page, which is
 * called the hole.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/xlogrecord.h, XLogRecordBlockImageHeader.
 *
 * @param length bytes in the record, after compression
 * @param holeOffset 0 without a hole
 * @param holeLength 0 without a hole
 */
public record BlockImage(int length, int holeOffset, int holeLength, Compression compression, Use use) {

    /** The setting {@code wal_compression} at the time when the record was written. */
    public enum Compression {
        NONE,
        PGLZ,
        LZ4,
        ZSTD
    }

    public enum Use {
        /** Replay overwrites the block with the image. */
        RESTORE,
        /** Replay only compares the image with the block, because of {@code wal_consistency_checking}. */
        COMPARE
    }
}
