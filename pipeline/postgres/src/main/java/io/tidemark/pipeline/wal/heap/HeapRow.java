package io.tidemark.pipeline.wal.heap;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A version of a row.
 *
 * @param madeBy ID of the transaction that created it, unsigned
 * @param state as far as the row itself contains it; PostgreSQL writes most of these hints only when somebody reads the row
 * @param columns the bytes after the header, lent
 */
public record HeapRow(long madeBy, State state, ByteBuffer columns) {
    private static final int HEADER_BYTES = 23;
    private static final int XMIN_COMMITTED = 0x0100;
    private static final int XMIN_INVALID = 0x0200;
    private static final int XMAX_INVALID = 0x0800;
    private static final int XMAX_LOCKED_ONLY = 0x0080;

    public enum State {
        /** It has not been deleted. */
        VALID,
        /** It was deleted or replaced, if the transaction that did so has committed. */
        LEFT,
        /** The transaction that created it was rolled back. */
        NEVER_VALID
    }

    static Optional<HeapRow> of(ByteBuffer tuple) {
        int header = tuple.limit() < HEADER_BYTES ? Integer.MAX_VALUE : tuple.get(22) & 0xff;
        if (header < HEADER_BYTES || header > tuple.limit()) {
            return Optional.empty();
        }
        return Optional.of(new HeapRow(
                Integer.toUnsignedLong(tuple.getInt(0)),
                state(tuple.getShort(20), tuple.getInt(4)),
                tuple.slice(header, tuple.limit() - header)));
    }

    private static State state(int hints, int deletedBy) {
        if ((hints & (XMIN_COMMITTED | XMIN_INVALID)) == XMIN_INVALID) {
            return State.NEVER_VALID;
        }
        return deletedBy == 0 || (hints & (XMAX_INVALID | XMAX_LOCKED_ONLY)) != 0 ? State.VALID : State.LEFT;
    }
}
