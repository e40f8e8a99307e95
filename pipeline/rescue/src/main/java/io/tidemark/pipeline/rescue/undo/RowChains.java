package io.tidemark.pipeline.rescue.undo;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Notes for each row of a period who has changed it: undone transactions, those that stay, or both. That explains
 * the differences between the two states. A place is as in {@link RowTrail}. Blocks.
 */
final class RowChains {
    // Each version of a row has these flags. They say whether undone or staying transactions have changed the row.
    private static final long UNDONE = 1;
    private static final long STAYING = 2;
    private static final long INSERTED_BY_STAYING = 4;

    /** The marks of a version that is gone. Its place may be used again. */
    private static final long LEFT = 8;

    private final Set<Long> staying;
    private final NumberMap ofVersion;
    private final NumberMap ofOrigin;

    /** By file, how many of the undone rows were there before the period. */
    private final Map<Long, Long> oldRows = new HashMap<>();

    /** By file, how many of the undone rows are there after the period. */
    private final Map<Long, Long> remaining = new HashMap<>();

    private long lost;

    /** @param directory for files that have no values of rows */
    RowChains(Set<Long> staying, long steps, Path directory) {
        this.staying = staying;
        this.ofVersion = new NumberMap(directory.resolve("marks"), steps);
        this.ofOrigin = new NumberMap(directory.resolve("marks.old"), steps);
    }

    /**
     * Takes the beginning of a step, and returns the marks that the row has after it.
     *
     * @param from {@link RowTrail#INSERTED} for a new row
     * @param origin the row's place before the period; below 0 if it had none
     */
    long leave(long from, long origin, long xid) {
        long own = staying.contains(xid) ? STAYING : UNDONE;
        if (from == RowTrail.INSERTED) {
            return own == STAYING ? own | INSERTED_BY_STAYING : own;
        }
        long before = ofVersion.get(from) & ~LEFT;
        if (before != 0) {
            ofVersion.put(from, LEFT);
        }
        if ((before & UNDONE) != 0) {
            remaining.merge(RowTrail.fileOf(from), -1L, Long::sum);
        } else if (own == UNDONE && origin > 0) {
            oldRows.merge(RowTrail.fileOf(origin), 1L, Long::sum);
        }
        if (origin > 0) {
            ofOrigin.put(origin, before | own);
        }
        return before | own;
    }

    void write(long to, long marks) {
        ofVersion.put(to, marks);
        if ((marks & UNDONE) != 0) {
            remaining.merge(RowTrail.fileOf(to), 1L, Long::sum);
        }
    }

    void emptied(long file) {
        remaining.remove(file);
    }

    void deleted(long marks) {
        lost += (marks & INSERTED_BY_STAYING) != 0 && (marks & UNDONE) != 0 ? 1 : 0;
    }

    /** Returns how many rows came and went within the period, so that neither server has them, although the transaction that inserted them stays. */
    long lost() {
        return lost;
    }

    long oldRows(long file) {
        return oldRows.getOrDefault(file, 0L);
    }

    long remaining(long file) {
        return remaining.getOrDefault(file, 0L);
    }

    /** Returns whether an undone transaction has had a part in a version after the period. */
    boolean isUndone(long place) {
        return (ofVersion.get(place) & UNDONE) != 0;
    }

    /** Returns whether one of the transactions has written a version at this place, and none has removed it. */
    boolean isWritten(long place) {
        return (ofVersion.get(place) & ~LEFT) != 0;
    }

    /** Returns whether an undone transaction has changed the row that had this place before the period. */
    boolean wasUndone(long place) {
        return (ofOrigin.get(place) & UNDONE) != 0;
    }

    /** Returns whether a transaction that stays has changed a row too. */
    boolean isShared(UndoScript.Side side, long place) {
        return ((side == UndoScript.Side.OLD ? ofOrigin : ofVersion).get(place) & STAYING) != 0;
    }
}
