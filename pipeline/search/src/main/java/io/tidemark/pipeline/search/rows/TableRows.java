package io.tidemark.pipeline.search.rows;

import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.TableNames;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How many rows of one table a transaction has changed. A row that moves to another partition counts as updated in the one that it leaves.
 */
public record TableRows(TableNames.Table table, long inserted, long updated, long deleted) {

    /** The table with the most changed rows comes first. */
    static final Comparator<TableRows> LARGEST_FIRST =
            Comparator.comparingLong((TableRows one) -> -one.all()).thenComparing(one -> one.table.toString());

    public long of(RowChange.Kind kind) {
        return switch (kind) {
            case INSERTED -> inserted;
            case UPDATED -> updated;
            case DELETED -> deleted;
        };
    }

    long all() {
        return inserted + updated + deleted;
    }

    /** Returns a text such as {@code 3 inserted, 1 deleted}. */
    public static String counts(ToLongFunction<RowChange.Kind> rows) {
        return Stream.of(RowChange.Kind.values())
                .filter(kind -> rows.applyAsLong(kind) > 0)
                .map(kind -> rows.applyAsLong(kind) + " " + kind.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", "));
    }

    /** The same as JSON shows it. */
    public record Shown(String table, long inserted, long updated, long deleted) {}

    public Shown shown() {
        return new Shown(table.toString(), inserted, updated, deleted);
    }
}
