package io.tidemark.pipeline.rescue.undo;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the transactions of an undo have done to the chosen rows. All texts are for people.
 *
 * @param transactions by their IDs; without those that have changed none of these rows
 * @param rows null unless the user has given a condition, and it matches few enough rows
 * @param hidesKeys whether keys were left out, because they are encrypted and the output is a file
 */
public record History(
        Map<Long, Summary> transactions, @Nullable List<Row> rows, boolean hidesKeys) {
    public static final int MOST_ROWS = 1000;

    /** What a transaction has done to a row. */
    public enum Action {
        INSERTED,
        UPDATED,
        DELETED,
        TRUNCATED
    }

    /**
     * The columns that updates have changed.
     *
     * @param possibly those that differ between the two states, if the WAL does not show which transaction has changed them
     */
    public record Columns(List<String> certain, List<String> possibly) {}

    public record Summary(Columns columns, List<String> firstKeys, boolean hasMoreKeys) {}

    public record Change(long xid, Action action, Columns columns) {}

    /**
     * @param key from the later state, if that has the row
     * @param changes in no order
     * @param before the values by the names of their columns; null if the row was not there. NULL is no entry
     */
    public record Row(
            String table,
            String key,
            List<String> columns,
            List<Change> changes,
            @Nullable Map<String, String> before,
            @Nullable Map<String, String> after) {}
}
