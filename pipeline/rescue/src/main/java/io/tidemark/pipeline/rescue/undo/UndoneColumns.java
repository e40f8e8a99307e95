package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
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
        /** Each column that has kept its name and its type. */
        UNALTERED
    }

    public UndoneColumns {
        names = List.copyOf(names);
    }

    boolean areWholeRows() {
        return scope == Scope.WHOLE_ROWS;
    }

    /** Returns the names of the columns that are set back in a table, which has only those that both states have. */
    List<String> of(UndoTable table) {
        return table.columns().stream()
                .filter(column -> switch (scope) {
                    case WHOLE_ROWS -> true;
                    case NAMED -> names.contains(column.name());
                    case UNALTERED -> !column.isGenerated();
                })
                .map(UndoTable.Column::name)
                .toList();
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
                                        "--column: none of the tables to undo has a column '" + typed + "'",
                                        "give each column its own --column")))
                        .map(name -> requireNotGenerated(name, tables))
                        .toList());
    }

    private static String requireNotGenerated(String name, List<UndoTable> tables) {
        for (UndoTable table : tables) {
            if (table.columns().stream()
                    .anyMatch(column -> column.isGenerated() && column.name().equals(name))) {
                throw new UsageError(
                        "--column: " + table.shown() + "." + ServerEncoding.shown(name) + " is a generated column",
                        "name the columns from which it is computed");
            }
        }
        return name;
    }
}
