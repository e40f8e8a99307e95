package io.tidemark.pipeline.postgres.wal;

import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Reads records and says how much it needs of each. Records that it does not need are not parsed, but their CRCs are still
 * checked.
 */
public interface SelectiveReading {
    enum Wanted {
        NOTHING,
        /** All of the record, if it changes a catalog with names of objects; otherwise nothing. */
        NAMES,
        ALL
    }

    /** Returns a reading that takes every record as a whole. */
    static SelectiveReading of(Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return new SelectiveReading() {
            @Override
            public boolean isMovedCatalog(long file) {
                return movedCatalogs.test(file);
            }

            @Override
            public Wanted wants(int resourceManager, int operation) {
                return Wanted.ALL;
            }

            @Override
            public void passed(long xid, int totalLength) {}

            @Override
            public void accept(WalRecord record) {
                records.accept(record);
            }
        };
    }

    /** Whether a file belongs to a catalog with names of objects, although it does not have that catalog's first number. */
    default boolean isMovedCatalog(long file) {
        return false;
    }

    /** Called for each record as soon as its header is there. */
    Wanted wants(int resourceManager, int operation);

    /**
     * Called for each record, wanted or not, before {@link #accept}. Also called for a last record that continues after the end
     * of the input.
     */
    void passed(long xid, int totalLength);

    /**
     * Called for each record that changes rows, unless nothing of it is wanted. The record's CRC is not checked yet.
     *
     * @param file number of the table's file, unsigned; 0 if the input ends before that number
     */
    default void changesRows(RowChange.Kind kind, int file) {}

    /**
     * Called for most records whose first block is a new page of a main fork, unless nothing of them is wanted. The record's CRC is not checked yet.
     * All numbers are unsigned.
     */
    default void addsPage(int database, int file, int block) {}

    /** Called for each wanted record, in order; lent until this returns. */
    void accept(WalRecord record);

    /** Called for a wanted record that continues after the end of the input. */
    default void goesOn(int resourceManager, int operation, int totalLength) {}

    /** Called for a record whose header continues after the end of the input, so that it may be of any kind. */
    default void goesOnUnknown(long xid, int totalLength) {}

    /** Returns how many entries of each list in a {@link LongEnd} are needed. */
    default int mostEntries() {
        return LongEnd.MOST_ENTRIES;
    }
}
