package io.tidemark.pipeline.postgres.wal.heap;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A version of a row. PostgreSQL writes most hints about its transactions only when somebody reads the row.
 *
 * <p>Source: PostgreSQL 15 to 19, access/htup_details.h.
 *
 * @param number its place in the page, from 1
 * @param madeBy {@code xmin}, unsigned
 * @param leftBy {@code xmax}, unsigned
 * @param hints {@code t_infomask}
 * @param columns the bytes after the header, lent
 */
public record HeapRow(int number, long madeBy, long leftBy, int hints, ByteBuffer columns) {
    private static final int HEADER_BYTES = 23;
    private static final int FIRST_NORMAL_XID = 3;
    private static final int KEY_SHARE_LOCK = 0x0010;
    private static final int EXCLUSIVE_LOCK = 0x0040;
    private static final int XMAX_LOCKED_ONLY = 0x0080;
    private static final int XMIN_COMMITTED = 0x0100;
    private static final int XMIN_INVALID = 0x0200;
    private static final int XMAX_COMMITTED = 0x0400;
    private static final int XMAX_INVALID = 0x0800;
    private static final int XMAX_IS_MULTI = 0x1000;

    /** Whether the creation or the removal of a version counts. */
    public enum Counts {
        YES,
        NO,
        /** That depends on how its transaction ends. */
        IF_COMMITTED
    }

    static Optional<HeapRow> of(int number, ByteBuffer tuple) {
        int header = tuple.limit() < HEADER_BYTES ? Integer.MAX_VALUE : tuple.get(22) & 0xff;
        if (header < HEADER_BYTES || header > tuple.limit()) {
            return Optional.empty();
        }
        return Optional.of(new HeapRow(
                number,
                Integer.toUnsignedLong(tuple.getInt(0)),
                Integer.toUnsignedLong(tuple.getInt(4)),
                tuple.getShort(20) & 0xffff,
                tuple.slice(header, tuple.limit() - header)));
    }

    /** Returns what the row itself says about its creation. A frozen row has both hints, and any ID. */
    public Counts creation() {
        if ((hints & XMIN_COMMITTED) != 0) {
            return Counts.YES;
        }
        if ((hints & XMIN_INVALID) != 0) {
            return Counts.NO;
        }
        return madeBy < FIRST_NORMAL_XID ? Counts.YES : Counts.IF_COMMITTED;
    }

    /** Returns what the row itself says about its deletion or replacement. A lock removes nothing. */
    public Counts removal() {
        boolean isLock = (hints & XMAX_LOCKED_ONLY) != 0
                || (hints & (XMAX_IS_MULTI | EXCLUSIVE_LOCK | KEY_SHARE_LOCK)) == EXCLUSIVE_LOCK;
        if (leftBy == 0 || isLock || (hints & XMAX_INVALID) != 0) {
            return Counts.NO;
        }
        return (hints & XMAX_COMMITTED) != 0 && !hasMultixact() ? Counts.YES : Counts.IF_COMMITTED;
    }

    /** Whether {@link #leftBy} is the ID of a multixact, and not that of a transaction. */
    public boolean hasMultixact() {
        return (hints & XMAX_IS_MULTI) != 0;
    }

    /** Whether nothing in the row says that it was rolled back, deleted or replaced. */
    public boolean seemsCurrent() {
        return creation() != Counts.NO && removal() == Counts.NO;
    }

    /** Returns the transaction on whose commit the row depends; 0 if the row itself says that it has committed. */
    public long openCreator() {
        return creation() == Counts.YES ? 0 : madeBy;
    }

    /** Returns the same header with other columns, for a caller that keeps the row longer than its page. */
    public HeapRow with(ByteBuffer others) {
        return new HeapRow(number, madeBy, leftBy, hints, others);
    }
}
