package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.rescue.scratch.StoredNames;
import io.tidemark.pipeline.restore.plan.LostState;
import java.util.List;
import java.util.Locale;

/**
 * Collects what the report says about a dump. Blocks.
 *
 * @param all is added to
 */
record Notes(PostgresConnection session, List<String> all) {
    private static final String UNLOGGED =
            "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'r' AND relpersistence = 'u' AND %s ORDER BY 1";
    private static final String OF_EXTENSIONS = """
        SELECT c.oid::regclass::text FROM (SELECT * FROM pg_class WHERE %s) c
        JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e' JOIN pg_extension e ON e.oid = refobjid
        WHERE relkind = 'r' AND c.oid <> ALL (coalesce(extconfig, '{}')) AND pg_relation_size(c.oid) > 0 ORDER BY 1""";

    /** @param scope a condition on {@code pg_class} for the dumped tables */
    void addTablesWithoutRows(String scope) {
        add("unlogged tables come back empty: ", String.format(Locale.ROOT, UNLOGGED, scope));
        add(
                "these tables belong to extensions, and get only the rows that CREATE EXTENSION writes: ",
                String.format(Locale.ROOT, OF_EXTENSIONS, scope));
    }

    /** Adds a text with the names that a query finds, and returns whether it has found any. */
    boolean add(String text, String query) {
        List<String> names = awaitList(session.rows(query).map(row -> value(row, 0)));
        if (!names.isEmpty()) {
            all.add(text + StoredNames.shown(session, LostState.named(names)));
        }
        return !names.isEmpty();
    }
}
