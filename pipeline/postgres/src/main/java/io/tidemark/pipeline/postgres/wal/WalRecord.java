package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record with a correct CRC-32C.
 *
 * @param postgresMajor the version that wrote it
 * @param start position of its header
 * @param end as PostgreSQL counts it: aligned, and after a switch record the end of the segment
 * @param previous start of the record before
 * @param totalLength bytes of the record, without page headers
 * @param xid unsigned 32 bits; 0 for none
 * @param info all eight bits; see {@link #operation}
 * @param origin number of the replication origin; 0 for none
 * @param topLevelXid unsigned 32 bits; 0 if the record does not contain it
 * @param mainDataLength bytes of main data in the record
 * @param mainData lent until the reader's consumer returns: all of it, or its beginning up to the reader's limit
 * @param blockBytes lent like {@code mainData}: the image and the data of each block, one after the other. Empty, except for
 *     records that change {@code pg_class}, {@code pg_namespace} or {@code pg_database}, or their indexes, and for the files that the reader was given.
 * @param longEnd the content of a commit or an abort whose {@code mainData} is not whole; null for all other records
 */
public record WalRecord(
        int postgresMajor,
        WalLocation start,
        Lsn end,
        Lsn previous,
        int totalLength,
        long xid,
        RmgrId resourceManager,
        int info,
        List<BlockReference> blocks,
        int origin,
        long topLevelXid,
        int mainDataLength,
        ByteBuffer mainData,
        ByteBuffer blockBytes,
        @Nullable LongEnd longEnd) {

    public WalRecord {
        blocks = List.copyOf(blocks);
        mainData = mainData.isReadOnly() ? mainData : mainData.asReadOnlyBuffer();
        blockBytes = blockBytes.isReadOnly() ? blockBytes : blockBytes.asReadOnlyBuffer();
    }

    /** Returns the kind of record, which each resource manager numbers by itself: the upper four bits of the info. */
    public int operation() {
        return info & 0xf0;
    }

    /** Returns the total length of the page images in the record. */
    public int imageBytes() {
        int sum = 0;
        for (BlockReference block : blocks) {
            BlockImage image = block.image();
            sum += image == null ? 0 : image.length();
        }
        return sum;
    }

    public boolean isMainDataWhole() {
        return mainData.remaining() == mainDataLength;
    }
}
