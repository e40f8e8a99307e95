package io.tidemark.pipeline.restore.scratch;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.pipeline.restore.scratch.ScratchServer.value;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.config.RehearsalRules;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import reactor.core.publisher.Flux;

/**
 * Checks every table and B-tree index of a scratch server with the extension amcheck. That reads each page, so PostgreSQL verifies
 * its checksum and pg_tde decrypts it.
 */
public final class Amcheck {
    private static final int MOST_FINDINGS = 10;
    private static final String OWN_SCHEMA = "tidemark_amcheck";
    private static final String INSTALLED =
            "SELECT extnamespace::pg_catalog.regnamespace::text FROM pg_catalog.pg_extension WHERE extname = 'amcheck'";
    private static final String RELATIONS = """
  SELECT c.oid, pg_catalog.format('%I.%I', n.nspname, c.relname), c.relkind, a.amname, pg_catalog.pg_relation_size(c.oid) AS bytes
  FROM pg_catalog.pg_class c
  JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_catalog.pg_am a ON a.oid = c.relam
  LEFT JOIN pg_catalog.pg_index i ON i.indexrelid = c.oid
  WHERE c.relpersistence = 'p' AND (c.relkind IN ('r', 't', 'm') AND c.relispopulated
      OR c.relkind = 'i' AND a.amname = 'btree' AND i.indisvalid AND i.indisready AND i.indislive)
  ORDER BY bytes DESC""";

    private final ScratchServer server;
    private final RehearsalRules.Depth depth;
    private final int sessions;

    /** @param sessions how many relations are checked at the same time */
    public Amcheck(ScratchServer server, RehearsalRules.Depth depth, int sessions) {
        this.server = server;
        this.depth = depth;
        this.sessions = sessions;
    }

    private record Relation(String oid, String name, String kind, String method, long bytes) {}

    /** Returns one result for each database. */
    public List<CheckResult> run(Progress progress) {
        List<CheckResult> results = new ArrayList<>();
        if (depth == RehearsalRules.Depth.OFF) {
            return results;
        }
        Map<String, List<Relation>> all = new LinkedHashMap<>();
        for (String database : server.databases()) {
            try {
                all.put(database, server.in(database, Amcheck::relations));
            } catch (PostgresFailed failure) {
                results.add(new CheckResult(
                        "amcheck", database, /* passed= */ false, List.of(String.valueOf(failure.getMessage()))));
            }
        }
        progress.expect(all.values().stream()
                .flatMap(List::stream)
                .mapToLong(Relation::bytes)
                .sum());
        all.forEach((database, relations) -> results.add(check(database, relations, progress)));
        return results;
    }

    private static List<Relation> relations(PostgresConnection session) {
        return awaitList(session.rows(RELATIONS)).stream()
                .map(row -> new Relation(
                        value(row, 0),
                        value(row, 1),
                        value(row, 2),
                        value(row, 3),
                        row.text(4) == null ? 0 : Long.parseLong(value(row, 4))))
                .toList();
    }

    private CheckResult check(String database, List<Relation> relations, Progress progress) {
        String schema = server.in(database, Amcheck::install);
        Queue<Relation> left = new ConcurrentLinkedQueue<>(relations);
        List<String> findings = awaitList(Flux.range(0, sessions)
                .transform(sideBySide(
                        number ->
                                sequential(() -> server.in(database, session -> work(session, schema, left, progress))),
                        sessions))
                .flatMapIterable(found -> found));
        if (schema.equals(OWN_SCHEMA)) {
            // The user's checks, and a copy that is kept, see the database as it was.
            server.in(
                    database,
                    session -> await(session.query(
                            "BEGIN READ WRITE; DROP EXTENSION amcheck; DROP SCHEMA " + OWN_SCHEMA + "; COMMIT")));
        }
        if (findings.isEmpty()) {
            return new CheckResult(
                    "amcheck", database, /* passed= */ true, List.of(relations.size() + " tables and indexes"));
        }
        List<String> shown = new ArrayList<>(findings.subList(0, Math.min(findings.size(), MOST_FINDINGS)));
        if (findings.size() > MOST_FINDINGS) {
            shown.add("and " + (findings.size() - MOST_FINDINGS) + " more tables and indexes");
        }
        return new CheckResult("amcheck", database, /* passed= */ false, shown);
    }

    /** Returns the schema of the extension. An old version of it, as after an upgrade, has no check for tables. */
    private static String install(PostgresConnection session) {
        if (await(session.query("SELECT 1 FROM pg_catalog.pg_available_extensions WHERE name = 'amcheck'"))
                .rows()
                .isEmpty()) {
            throw new PostgresFailed(
                    "the copy has recovered, but this installation of PostgreSQL has no extension amcheck",
                    "install PostgreSQL's contrib package, or skip the check: --amcheck off");
        }
        Optional<String> schema =
                await(session.query(INSTALLED)).rows().stream().findFirst().map(row -> value(row, 0));
        awaitDone(session.query("BEGIN READ WRITE; "
                + (schema.isPresent()
                        ? "ALTER EXTENSION amcheck UPDATE"
                        : "CREATE SCHEMA " + OWN_SCHEMA + "; CREATE EXTENSION amcheck SCHEMA " + OWN_SCHEMA)
                + "; COMMIT"));
        return schema.orElse(OWN_SCHEMA);
    }

    private List<String> work(PostgresConnection session, String schema, Queue<Relation> left, Progress progress) {
        awaitDone(
                session.query(
                        "SET enable_indexscan = off; SET enable_indexonlyscan = off; SET enable_bitmapscan = off; SET jit = off"));
        List<String> findings = new ArrayList<>();
        for (Relation relation = left.poll(); relation != null; relation = left.poll()) {
            try {
                for (QueryResult.Row row :
                        await(session.query(query(relation, schema))).rows()) {
                    findings.add(relation.name() + ": " + row.text(0));
                }
            } catch (PostgresFailed failure) {
                if (failure.sqlState().isEmpty()) {
                    throw new PostgresFailed(
                            "the check of " + relation.name() + " has lost its session: " + failure.getMessage(),
                            failure);
                }
                String message = String.valueOf(failure.getMessage());
                findings.add(relation.name() + ": " + message.substring(Math.max(0, message.indexOf("ERROR"))));
            }
            progress.advance(relation.bytes());
        }
        return findings;
    }

    /** Returns a query that fails, or has a row, if the relation is damaged. */
    private String query(Relation relation, String schema) {
        boolean full = depth == RehearsalRules.Depth.FULL;
        if (relation.kind().equals("i")) {
            return "WITH done AS MATERIALIZED (SELECT " + schema + ".bt_index_check(" + relation.oid()
                    + "::pg_catalog.regclass, " + full + ")::text AS said) SELECT said FROM done WHERE said <> ''";
        }
        if (relation.method().equals("heap")) {
            return "SELECT 'block ' || blkno || ': ' || msg FROM " + schema + ".verify_heapam(" + relation.oid()
                    + "::pg_catalog.regclass, on_error_stop => true, check_toast => " + full + ") LIMIT 1";
        }
        // verify_heapam refuses all other access methods, such as pg_tde's. A scan reads every page too.
        return "SELECT 'no rows were counted' FROM ONLY " + relation.name() + " HAVING pg_catalog.count(*) < 0";
    }
}
