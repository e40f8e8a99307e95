package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the tables that have another access method than {@code tde_heap}, although the user means them to be encrypted. {@code
 * pg_tde.enforce_encryption} refuses only new tables, and a partition does not get its siblings' access method.
 */
final class UnencryptedTables {
    private static final int MOST_NAMED = 20;

    /** The tables of extensions are left out, because they are not the user's to change. */
    private static final String QUERY = """
            WITH encrypting AS MATERIALIZED (
                SELECT DISTINCT pg_catalog.pg_partition_root(c.oid) AS root
                FROM pg_catalog.pg_class c JOIN pg_catalog.pg_am a ON a.oid = c.relam
                WHERE a.amname = 'tde_heap' AND (c.relispartition OR c.relkind = 'p'))
            SELECT pg_catalog.format('%I.%I', n.nspname, c.relname) AS name, c.relkind = 'm' AS is_view, pg_catalog.count(*) OVER () AS number,
                   EXISTS (SELECT FROM pg_catalog.pg_am WHERE amname = 'tde_heap') AS has_extension
            FROM pg_catalog.pg_class c JOIN pg_catalog.pg_am a ON a.oid = c.relam JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
            WHERE a.amname <> 'tde_heap' AND c.relkind IN ('r', 'm') AND c.relpersistence <> 't' AND c.oid >= 16384
              AND n.nspname <> 'information_schema'
              AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend d
                              WHERE d.classid = 'pg_catalog.pg_class'::pg_catalog.regclass AND d.objid = c.oid AND d.deptype = 'e')
              AND (pg_catalog.current_setting('pg_tde.enforce_encryption', true) = 'on'
                   OR c.relispartition AND pg_catalog.pg_partition_root(c.oid) IN (SELECT root FROM encrypting))
            ORDER BY 1 LIMIT\s""" + MOST_NAMED;

    private UnencryptedTables() {}

    /** Returns the warning about a database; empty if it has no such table. */
    static Optional<Finding> in(String database, PostgresConnection session) {
        List<QueryResult.Row> rows = await(session.query(QUERY)).rows();
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        long number = Long.parseLong(String.valueOf(rows.get(0).text("number")));
        return Optional.of(Finding.warning(
                Advice.PLAIN_TABLES,
                TdeProbe.NAME,
                "database " + database + ": " + Plural.of(number, "table")
                        + " NOT encrypted, although encryption is enforced or other partitions have it: "
                        + rows.stream().map(row -> row.text("name")).collect(Collectors.joining(", "))
                        + (number > rows.size() ? " and " + (number - rows.size()) + " more" : ""),
                ("t".equals(rows.get(0).text("has_extension")) ? "" : "CREATE EXTENSION pg_tde; ")
                        + rows.stream().map(UnencryptedTables::encrypting).collect(Collectors.joining(" "))
                        + "  (in database " + database + "; each ALTER locks and rewrites its table)"));
    }

    private static String encrypting(QueryResult.Row row) {
        return "ALTER " + ("t".equals(row.text("is_view")) ? "MATERIALIZED VIEW " : "TABLE ") + row.text("name")
                + " SET ACCESS METHOD tde_heap;";
    }
}
