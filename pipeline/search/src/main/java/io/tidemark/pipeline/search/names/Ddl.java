package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a committed transaction has done to the definition or the file of one relation. The WAL has neither the statement nor the names of columns.
 *
 * @param relation with the name that it had at the commit
 * @param earlier the same relation with the name that it had before the transaction
 * @param columns their numbers, as in {@code pg_attribute.attnum}; empty for the other actions
 * @param files the numbers of the files that the relation has lost
 */
public record Ddl(
        Action action,
        TableNames.Table relation,
        TableNames.Table earlier,
        RelationKind kind,
        List<Integer> columns,
        List<Long> files) {

    public enum Action {
        DROPPED("dropped"),
        TRUNCATED("truncated"),
        COLUMNS_DROPPED("dropped"),
        /** Added, renamed, or given another type, default or constraint. */
        COLUMNS_CHANGED("added or altered"),
        /** The rows were copied into a new file, as for another type of a column, VACUUM FULL or another tablespace. */
        REWRITTEN("rewrote"),
        RENAMED("renamed"),
        CREATED("created");

        private final String words;

        Action(String words) {
            this.words = words;
        }
    }

    public Ddl {
        columns = List.copyOf(columns);
        files = List.copyOf(files);
    }

    /** The name of a table that was changed in the WAL may come without its kind. */
    public boolean isOfTable() {
        return kind == RelationKind.TABLE || kind == RelationKind.PARTITIONED_TABLE || kind == RelationKind.OTHER;
    }

    /** Returns whether the rows from before it cannot be compared with those after it, whatever the statement was. */
    public boolean preventsUndo() {
        return action != Action.TRUNCATED && action != Action.COLUMNS_CHANGED && action != Action.CREATED;
    }

    /** Returns a text such as {@code dropped column 3 of table shop.public.film}. */
    @Override
    public String toString() {
        return action.words
                + (columns.isEmpty()
                        ? " "
                        : columns.stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(
                                        ", ", columns.size() == 1 ? " column " : " columns ", " of ")))
                + kind + " "
                + (action == Action.RENAMED ? earlier + " to " : "")
                + (relation.name() == null ? "with OID " + relation.id().number() : relation);
    }
}
