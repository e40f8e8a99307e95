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
 */
public record WantedRows(WantedName table, Children children, Set<RowChange.Kind> kinds) {

    /** Whether the partitions of the table count, and the tables that inherit from it. */
    public enum Children {
        INCLUDED,
        /** As with the word ONLY in SQL. */
        LEFT_OUT
    }

    public WantedRows {
        kinds = Set.copyOf(kinds);
    }

    /** Returns whether a segment may have such a change in one of these files. A move between partitions is logged as a delete. */
    boolean mayBeIn(ChangedFiles changed, LongPredicate files) {
        Predicate<RowChange.Kind> has =
                kind -> changed.of(kind).stream().anyMatch(file -> file == ChangedFiles.ANY || files.test(file));
        return kinds.stream().anyMatch(has)
                || (kinds.contains(RowChange.Kind.UPDATED) && has.test(RowChange.Kind.DELETED));
    }
}
