package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The constraints that are {@code NOT VALID}, and that dropped tables had from parents which are not extracted. pg_dump writes them as valid ones, or not
 * at all, and then neither the old rows nor the parent accept the table. So the parents lose them while the script runs, and then pass them on again.
 *
 * @param parents empty if there are no such constraints
 * @param copies the statements that drop what pg_dump has written of them
 */
record OuterConstraints(List<String> parents, List<String> copies) {
    private static final String PREFIX = "tidemark_outer";

    private static final String INHERITED = """
        WITH RECURSIVE tree (parent, oid) AS (
            SELECT inhparent, inhrelid FROM pg_inherits WHERE inhrelid = ANY (%1$s) AND inhparent <> ALL (%1$s)
            UNION SELECT parent, inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid)
        SELECT DISTINCT parent::regclass, format('ALTER TABLE %%s DROP CONSTRAINT IF EXISTS %%I;', k.conrelid::regclass, k.conname)
        FROM tree JOIN pg_constraint k ON k.conrelid = tree.oid JOIN pg_constraint p ON p.conrelid = parent AND p.contype = k.contype
        WHERE k.contype IN ('c', 'n') AND k.coninhcount > 0 AND NOT k.conislocal AND NOT k.convalidated AND NOT p.convalidated
            AND pg_get_constraintdef(p.oid) = pg_get_constraintdef(k.oid) ORDER BY 2""";

    /** Blocks. */
    static OuterConstraints of(PostgresConnection session, List<String> tables) {
        List<QueryResult.Row> rows =
                awaitList(session.rows(String.format(Locale.ROOT, INHERITED, ScriptText.relations(tables))));
        return new OuterConstraints(
                rows.stream().map(row -> value(row, 0)).distinct().toList(),
                rows.stream().map(row -> value(row, 1)).toList());
    }

    /** Comes before the tables are made. */
    String drop() {
        return parents.isEmpty()
                ? ""
                : NotValidConstraints.variables(PREFIX, "SELECT unnest(" + ScriptText.relations(parents) + ")", "false")
                        + ":" + PREFIX + "_drop\n";
    }

    /** Comes before the rows. */
    String dropCopies() {
        return copies.stream().map(statement -> statement + "\n").collect(Collectors.joining());
    }

    /** Comes when the tables have their parents again. */
    String add() {
        return parents.isEmpty() ? "" : TableScript.addConstraints(PREFIX);
    }
}
