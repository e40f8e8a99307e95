package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * How the records of one or more segments link to the WAL before and after them. Each record names the one before it, and recovery ends where that
 * link is wrong. So two segments with consecutive names need not continue each other.
 *
 * @param previous the record that the first one names; 0/0 if the WAL begins anew, as after {@code pg_resetwal}. Null if no record begins here
 * @param last where the last complete record begins; 0/0 if there is none
 * @param unfinished where the record begins that continues after {@code end}; 0/0 if there is none
 * @param isBroken whether one of several segments does not continue the one before it
 */
public record Seam(Lsn start, Lsn end, @Nullable Lsn previous, Lsn last, Lsn unfinished, boolean isBroken) {

    /** Whether the first bytes of a segment, lent, have a record to which no WAL leads. */
    public static boolean isNewBeginning(ByteBuffer segment) {
        if (segment.remaining() < WalPageHeader.LONG_BYTES + RecordHeader.BYTES) {
            return false;
        }
        ByteBuffer first = segment.slice(segment.position() + WalPageHeader.LONG_BYTES, RecordHeader.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        return !WalPageHeader.read(segment.slice()).has(WalPageHeader.FIRST_IS_CONTINUATION)
                && first.getInt(0) != 0
                && !RecordHeader.read(first).previous().isValid();
    }

    /** Whether no WAL at all leads here. */
    public boolean beginsAnew() {
        return previous != null && !previous.isValid();
    }

    /** Whether recovery gets from this WAL into the one that begins at its end. A server that crashes gives up its unfinished record. */
    public boolean isContinuedBy(Seam next) {
        Lsn named = next.previous;
        return named == null || named.isValid() && (!last.isValid() || named.equals(last) || named.equals(unfinished));
    }

    /** Joins this with later WAL of the same timeline. Segments between the two may be missing. */
    public Seam and(Seam next) {
        boolean breaks = next.beginsAnew() || end.equals(next.start) && !isContinuedBy(next);
        return new Seam(start, next.end, previous, next.last, next.unfinished, isBroken || breaks || next.isBroken);
    }
}
