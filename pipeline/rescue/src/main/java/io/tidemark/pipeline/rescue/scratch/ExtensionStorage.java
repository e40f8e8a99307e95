package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.Locale;

/** Knows the tables in which extensions keep the rows of other relations, in a form of their own. Blocks. */
public final class ExtensionStorage {
    /**
     * A query with the columns {@code oid} and {@code extname}. An extension makes such a table after its installation, in one of its own
     * schemas or with a column type from there. The child of an ordinary table is not one of them, because it has ordinary rows.
     */
    public static final String TABLES = """
        WITH RECURSIVE own AS (
            SELECT objid AS schema, extname FROM pg_depend JOIN pg_extension e ON e.oid = refobjid
            WHERE classid = 'pg_namespace'::regclass AND deptype = 'e'),
        made AS (
            SELECT c.oid, extname FROM pg_class c JOIN own ON schema = relnamespace
            UNION SELECT attrelid, extname FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN own ON schema = typnamespace
            WHERE typtype = 'b'),
        ordinary (oid) AS (
            SELECT inhrelid FROM pg_inherits WHERE inhparent NOT IN (SELECT oid FROM made)
            UNION SELECT inhrelid FROM pg_inherits JOIN ordinary ON inhparent = ordinary.oid)
        SELECT oid, extname FROM made JOIN pg_class USING (oid) WHERE relkind = 'r' AND oid NOT IN (TABLE ordinary)
            AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')""";

    private static final String HAS_HYPERTABLES = "SELECT FROM pg_extension WHERE extname = 'timescaledb'";

    private static final String HYPERTABLES = """
        SELECT name FROM timescaledb_information.hypertables, to_regclass(format('%%I.%%I', hypertable_schema, hypertable_name)) name
        WHERE name = ANY (%s) ORDER BY 1""";

    private ExtensionStorage() {}

    /**
     * Returns descriptions of what only the extension's own catalog knows about some tables. Their rows do not depend on it.
     *
     * @param tables their names or OIDs
     */
    public static List<String> leftOut(PostgresConnection session, List<String> tables) {
        return awaitList(session.rows(HAS_HYPERTABLES)).isEmpty()
                ? List.of()
                : awaitList(session.rows(String.format(Locale.ROOT, HYPERTABLES, ScriptText.relations(tables)))
                        .map(row -> value(row, 0) + " as a hypertable (it becomes an ordinary table)"));
    }
}
