package io.tidemark.pipeline.search.rows;

import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The changes that a person searches for.
 *
 * @param kinds other changes are not counted
 * @param withDdl whether the search also reports the DDL that the metadata of segments points to: all but added and altered columns
 */
public record WantedRows(WantedName table, Children children, Set<RowChange.Kind> kinds, boolean withDdl) {

    /** Whether the partitions of the table count, and the tables that inherit from it. */
    public enum Children {
        INCLUDED,
        /** As with the word ONLY in SQL. */
        LEFT_OUT
    }

    public WantedRows {
        kinds = Set.copyOf(kinds);
    }

    /** Asks for one kind of change in rows. */
    public static WantedRows of(WantedName table, Children children, RowChange.Kind kind) {
        return new WantedRows(table, children, Set.of(kind), /* withDdl= */ false);
    }

    /** Asks for all changes of a table and its partitions. */
    public static WantedRows everything(WantedName table) {
        return new WantedRows(table, Children.INCLUDED, Set.of(RowChange.Kind.values()), /* withDdl= */ true);
    }

    /** Returns whether a segment may have such a change in one of these files. A move between partitions is logged as a delete. */
    boolean mayBeIn(ChangedFiles changed, LongPredicate files) {
        Predicate<RowChange.Kind> has =
                kind -> changed.of(kind).stream().anyMatch(file -> file == ChangedFiles.ANY || files.test(file));
        return kinds.stream().anyMatch(has)
                || (kinds.contains(RowChange.Kind.UPDATED) && has.test(RowChange.Kind.DELETED));
    }
}
