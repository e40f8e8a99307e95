package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.rescue.scratch.StoredNames;
import java.util.List;

/**
 * What an undo sets back: whole rows, or only some columns of the updated rows.
 *
 * @param names empty unless the columns are named
 */
public record UndoneColumns(Scope scope, List<String> names) {
    public static final UndoneColumns WHOLE_ROWS = new UndoneColumns(Scope.WHOLE_ROWS, List.of());
    public static final UndoneColumns UNALTERED = new UndoneColumns(Scope.UNALTERED, List.of());

    public enum Scope {
        WHOLE_ROWS,
        NAMED,
        /** Each column that has the same name and type in both states. */
        UNALTERED
    }

    public UndoneColumns {
        names = List.copyOf(names);
    }

    boolean areWholeRows() {
        return scope == Scope.WHOLE_ROWS;
    }

    boolean include(String name) {
        return scope != Scope.NAMED || names.contains(name);
    }

    /** Returns the typed names as the tables have them, quoted for SQL. Blocks. */
    UndoneColumns in(PostgresConnection session, List<UndoTable> tables) {
        return new UndoneColumns(
                scope,
                names.stream()
                        .map(typed -> StoredNames.quotedSpellings(session, typed).stream()
                                .filter(name -> tables.stream()
                                        .anyMatch(table -> table.isOfUser()
                                                && table.columnNames().contains(name)))
                                .findFirst()
                                .orElseThrow(() -> new UsageError(
                                        "--column: none of the tables to undo has a column '" + typed + "'")))
                        .toList());
    }
}
