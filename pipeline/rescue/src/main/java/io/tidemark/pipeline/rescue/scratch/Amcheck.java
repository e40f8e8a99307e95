package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Checks every table and B-tree index of a scratch server with the extension amcheck. That reads each page, so PostgreSQL verifies
 * its checksum and pg_tde decrypts it.
 */
public final class Amcheck {
    private static final int MOST_FINDINGS = 10;
    /** A finding that begins like this is no failure. */
    public static final String NOT_CHECKED = "not checked: ";

    /** amcheck runs the functions of an index as the owner of the table. */
    private static final String PATH = SearchPath.ofRole("c.relowner") + " || ', ' || "
            + SearchPath.ofRole("(SELECT oid FROM pg_roles WHERE rolname = session_user)");

    /** A function, a type or another object, a table or a schema is not found, or a right is missing. */
    private static final List<String> NOT_FOUND_OR_ALLOWED = List.of("42883", "42704", "42P01", "3F000", "42501");

    private static final String INSTALLED =
            "SELECT extnamespace::pg_catalog.regnamespace::text FROM pg_catalog.pg_extension WHERE extname = 'amcheck'";
    private static final String RELATIONS = """
  SELECT c.oid, pg_catalog.format('%I.%I', n.nspname, c.relname), c.relkind, a.amname, pg_catalog.pg_relation_size(c.oid) AS bytes,
      coalesce((SELECT pg_catalog.format('(%I)', attname) FROM pg_catalog.pg_attribute
          WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attlen < 0, attnum LIMIT 1), ''),
      CASE WHEN i.indexprs IS NOT NULL OR i.indpred IS NOT NULL OR 16384 <= ANY (i.indclass) THEN @PATH@ END
  FROM pg_catalog.pg_class c
  JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_catalog.pg_am a ON a.oid = c.relam
  LEFT JOIN pg_catalog.pg_index i ON i.indexrelid = c.oid
  WHERE c.relpersistence = 'p' AND (c.relkind IN ('r', 't', 'm') AND c.relispopulated
      OR c.relkind = 'i' AND a.amname = 'btree' AND i.indisvalid AND i.indisready AND i.indislive)
  ORDER BY bytes DESC""".replace("@PATH@", PATH);

    private final ScratchServer server;
    private final RehearsalRules.Depth depth;
    private final int sessions;

    /** No database has a schema with this name yet. */
    private final String ownSchema;

    /** @param sessions how many relations are checked at the same time */
    public Amcheck(ScratchServer server, RehearsalRules.Depth depth, int sessions) {
        this.server = server;
        this.depth = depth;
        this.sessions = sessions;
        this.ownSchema = SqlText.quoted(String.valueOf(server.place().root().getFileName()));
    }

    /**
     * @param column a list for COPY with one column that is cheap to print; empty if there is none
     * @param path the search path for an index that may call functions of the user; null for other relations
     */
    private record Relation(
            String oid,
            String name,
            String kind,
            String method,
            long bytes,
            String column,
            @Nullable String path) {}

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
                        row.text(4) == null ? 0 : Long.parseLong(value(row, 4)),
                        value(row, 5),
                        row.text(6)))
                .toList();
    }

    private CheckResult check(String database, List<Relation> relations, Progress progress) {
        String schema = server.in(database, this::install);
        Queue<Relation> left = new ConcurrentLinkedQueue<>(relations);
        List<String> said = awaitList(Flux.range(0, sessions)
                .transform(sideBySide(
                        number ->
                                sequential(() -> server.in(database, session -> work(session, schema, left, progress))),
                        sessions))
                .flatMapIterable(found -> found));
        if (schema.equals(ownSchema)) {
            // The user's checks, and a copy that is kept, see the database as it was.
            server.in(
                    database,
                    session -> await(session.query(
                            "BEGIN READ WRITE; DROP EXTENSION amcheck; DROP SCHEMA " + ownSchema + "; COMMIT")));
        }
        List<String> unchecked = said.stream()
                .filter(one -> one.startsWith(NOT_CHECKED))
                .sorted()
                .toList();
        List<String> findings =
                said.stream().filter(one -> !one.startsWith(NOT_CHECKED)).toList();
        List<String> shown = new ArrayList<>(findings.subList(0, Math.min(findings.size(), MOST_FINDINGS)));
        if (findings.size() > MOST_FINDINGS) {
            shown.add("and " + (findings.size() - MOST_FINDINGS) + " more tables and indexes");
        }
        if (findings.isEmpty()) {
            shown.add((relations.size() - unchecked.size()) + " tables and indexes");
        }
        shown.addAll(unchecked);
        return new CheckResult("amcheck", database, findings.isEmpty(), shown);
    }

    /** Returns the schema of the extension. An old version of it, as after an upgrade, has no check for tables. */
    private String install(PostgresConnection session) {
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
                        : "CREATE SCHEMA " + ownSchema + "; CREATE EXTENSION amcheck SCHEMA " + ownSchema)
                + "; COMMIT"));
        return schema.orElse(ownSchema);
    }

    private List<String> work(PostgresConnection session, String schema, Queue<Relation> left, Progress progress) {
        awaitDone(session.query(
                "SET enable_indexscan = off; SET enable_indexonlyscan = off; SET enable_bitmapscan = off"));
        List<String> findings = new ArrayList<>();
        for (Relation relation = left.poll(); relation != null; relation = left.poll()) {
            String path = relation.path();
            if (path != null) {
                awaitDone(session.query("SELECT set_config('search_path', " + literal(path) + ", false)"));
            }
            findings(session, relation, schema, depth).forEach(one -> findings.add(ServerEncoding.shown(one)));
            if (path != null) {
                awaitDone(session.query(ScriptText.SAFE_PATH));
            }
            progress.advance(relation.bytes());
        }
        return findings;
    }

    /**
     * From PostgreSQL 17 on, and in new releases of older versions, amcheck ignores the search path. A function of an index may then not
     * find what it calls, which says nothing about the backup. The quick check needs no such function.
     */
    private static List<String> findings(
            PostgresConnection session, Relation relation, String schema, RehearsalRules.Depth depth) {
        try {
            return await(session.query(query(relation, schema, depth))).rows().stream()
                    .map(row -> relation.name() + ": " + row.text(0))
                    .toList();
        } catch (PostgresFailed failure) {
            String state = failure.sqlState()
                    .orElseThrow(() -> new PostgresFailed(
                            "the check of " + relation.name() + " has lost its session: " + failure.getMessage(),
                            failure));
            String message = String.valueOf(failure.getMessage());
            String error = message.substring(Math.max(0, message.indexOf("ERROR")));
            if (relation.path() == null || !NOT_FOUND_OR_ALLOWED.contains(state)) {
                return List.of(relation.name() + ": " + error);
            }
            String why =
                    ", because its function does not run with the search path and the rights that PostgreSQL gives it here: "
                            + error;
            if (depth == RehearsalRules.Depth.QUICK) {
                return List.of(NOT_CHECKED + "index " + relation.name() + why);
            }
            List<String> quick = findings(session, relation, schema, RehearsalRules.Depth.QUICK);
            return quick.isEmpty()
                    ? List.of(NOT_CHECKED + "whether index " + relation.name() + " has all rows" + why)
                    : quick;
        }
    }

    /**
     * Returns a query that fails, or has a row, if the relation is damaged. It does not use the search path. It gives every argument
     * with its exact type, because the extension's schema may have other people's functions with the same names.
     */
    private static String query(Relation relation, String schema, RehearsalRules.Depth depth) {
        boolean full = depth == RehearsalRules.Depth.FULL;
        if (relation.kind().equals("i")) {
            return "WITH done AS MATERIALIZED (SELECT " + schema + ".bt_index_check(" + relation.oid()
                    + "::pg_catalog.regclass, " + full
                    + ")::pg_catalog.text AS said) SELECT said FROM done WHERE said OPERATOR(pg_catalog.<>) ''";
        }
        if (relation.method().equals("heap")) {
            return "SELECT pg_catalog.concat('block ', blkno, ': ', msg) FROM " + schema + ".verify_heapam("
                    + relation.oid() + "::pg_catalog.regclass, true, " + full
                    + ", 'none'::pg_catalog.text, NULL::bigint, NULL::bigint) LIMIT 1";
        }
        // verify_heapam refuses all other access methods, such as pg_tde's. These read every page too.
        // A SELECT would let the planner run functions of the owner's indexes as the superuser.
        return switch (relation.kind()) {
            case "r" -> "COPY " + relation.name() + relation.column() + " TO '/dev/null'";
            case "m" ->
                "VACUUM (DISABLE_PAGE_SKIPPING, INDEX_CLEANUP off, PROCESS_TOAST off, TRUNCATE off) " + relation.name();
            default ->
                "SELECT 'no rows were counted' FROM ONLY " + relation.name() + " HAVING pg_catalog.count(*) IS NULL";
        };
    }
}
