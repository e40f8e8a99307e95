package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import org.jspecify.annotations.Nullable;

/**
 * A block that a record changes, without the bytes of the change.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/xlogrecord.h, XLogRecordBlockHeader.
 *
 * @param id number of the block in the record, 0 to 32, ascending
 * @param block block number in the whole relation fork, unsigned 32 bits
 * @param dataLength length of the change, in bytes
 */
public record BlockReference(
        int id,
        RelFileLocator relation,
        ForkNumber fork,
        long block,
        Initialization initialization,
        int dataLength,
        @Nullable BlockImage image) {

    /** Says what replay does with the existing page. */
    public enum Initialization {
        KEPT,
        /** Replay creates the page without reading the old one. */
        MADE_ANEW
    }
}
