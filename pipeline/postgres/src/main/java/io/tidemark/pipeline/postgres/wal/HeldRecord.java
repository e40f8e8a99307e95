package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The part of a record that lies in one segment, without the page headers in between.
 *
 * @param page the page of the record's first byte; if that is in the previous segment, the first page of this segment
 * @param start position of the record's header
 * @param missing number of bytes at the beginning that are in the previous segment. Records are aligned, so there are 8 or 16.
 *     They are zeros here, except for the record's length.
 * @param bytes little-endian, lent, from index 0 on. There are fewer than the record has if it continues in the next segment,
 *     or if it is longer than all records that are held.
 */
record HeldRecord(WalPageHeader page, Lsn start, int missing, ByteBuffer bytes) {
    private static final int ALIGNMENT = 8;

    HeldRecord {
        bytes = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    int totalLength() {
        return bytes.getInt(0);
    }

    boolean isWhole() {
        return bytes.limit() == totalLength();
    }

    /** Returns the upper four bits of the info field. */
    int operation() {
        return RecordHeader.read(bytes).operation();
    }

    /**
     * Returns the position of a byte in the log. At most one page header lies between, because a page is longer than the bytes
     * that are held.
     */
    Lsn at(int index) {
        Lsn straight = start.plus(index);
        Lsn border = start.alignedDown(WalPageHeader.PAGE_BYTES).plus(WalPageHeader.PAGE_BYTES);
        if (straight.isBefore(border)) {
            return straight;
        }
        return straight.plus(missing > 0 ? page.headerBytes() : WalPageHeader.SHORT_BYTES);
    }

    /**
     * Returns the record as {@link WalReader} returns it, with a copy of its main data. If this record is incomplete, its main
     * data may be incomplete too, and its end is 0/0.
     */
    WalRecord described() {
        RecordHeader header = RecordHeader.read(bytes);
        ByteBuffer in = bytes.duplicate().position(RecordHeader.BYTES);
        RecordParts parts = new RecordParts();
        parts.begin();
        long unread = (long) header.totalLength() - RecordHeader.BYTES;
        while (in.hasRemaining() && parts.goesOn(unread)) {
            parts.take(in.get());
            unread--;
        }
        in.position((int) Math.min(in.limit(), in.position() + parts.blockDataBytes()));
        boolean understood = parts.mainDataLength() > 0 && parts.problem() == null;
        Lsn end = isWhole() ? at(header.totalLength() - 1).plus(1) : Lsn.INVALID;
        return new WalRecord(
                page.postgresMajor(),
                new WalLocation(new TimelineId(page.timeline()), start),
                end.plus(-end.value() & ALIGNMENT - 1),
                header.previous(),
                header.totalLength(),
                Integer.toUnsignedLong(header.xid()),
                new RmgrId(header.resourceManager()),
                header.info(),
                parts.blocks(),
                parts.origin(),
                parts.topLevelXid(),
                understood ? parts.mainDataLength() : header.totalLength() - RecordHeader.BYTES,
                understood ? ByteBuffer.allocate(in.remaining()).put(in).flip() : ByteBuffer.allocate(0),
                ByteBuffer.allocate(0),
                null);
    }
}
