package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * Checks whether pg_tde really encrypts the tables that should be encrypted. pg_tde relies on two event triggers in each
 * database to learn about new tables. Without them, {@code USING tde_heap} creates a plain table without any warning. */
public record TdeProbe(ServerAccess access, Mono<ServerState> server) implements Probe {
    public static final String NAME = "pg_tde";
    private static final int MOST_DATABASES = 100;

    /** Templates are left out: a connection to a template prevents others from creating a database from it. */
    private static final String DATABASES = "SELECT datname FROM pg_catalog.pg_database"
            + " WHERE datallowconn AND NOT datistemplate AND pg_catalog.has_database_privilege(oid, 'CONNECT')"
            + " ORDER BY datname";
    /** Source: pg_tde 2.2.0, pg_tde--1.0.sql. Older versions gave the triggers other names. */
    private static final String TRIGGERS = """
            SELECT n.nspname AS schema, p.proname AS function, t.evtname AS name, t.evtenabled = 'A' AS always,
                   pg_catalog.set_config('lock_timeout', '2000', false) AS patience
              FROM pg_catalog.pg_extension e
              JOIN pg_catalog.pg_namespace n ON n.oid = e.extnamespace
              JOIN pg_catalog.pg_proc p ON p.pronamespace = n.oid AND p.pronargs = 0
              LEFT JOIN pg_catalog.pg_event_trigger t ON t.evtfoid = p.oid
             WHERE e.extname = 'pg_tde'
                   AND p.proname IN ('pg_tde_ddl_command_start_capture', 'pg_tde_ddl_command_end_capture')
             ORDER BY p.proname DESC, t.evtname""";
    /** Temporary tables are left out, because those of other sessions cannot be examined. */
    private static final String PLAIN = """
            SELECT c.oid::pg_catalog.regclass::text AS name, pg_catalog.count(*) OVER () AS number
              FROM pg_catalog.pg_class c JOIN pg_catalog.pg_am a ON a.oid = c.relam
             WHERE a.amname = 'tde_heap' AND c.relkind IN ('r', 'm') AND c.relpersistence <> 't'
                   AND NOT %s.pg_tde_is_encrypted(c.oid::pg_catalog.regclass)
             ORDER BY c.oid LIMIT 3""";

    private static final String USE = """
            SELECT (SELECT pg_catalog.count(*) FROM pg_catalog.pg_class c JOIN pg_catalog.pg_am a ON a.oid = c.relam
                     WHERE a.amname = 'tde_heap' AND c.relkind IN ('r', 'm') AND c.relpersistence <> 't') AS tables,
                   pg_catalog.current_setting('pg_tde.enforce_encryption', true) AS enforces, temp_files
              FROM pg_catalog.pg_stat_database WHERE datname = pg_catalog.current_database()""";

    /**
     * One of the two trigger functions.
     *
     * @param fix the SQL that makes its trigger fire in every session; empty if it does
     */
    record Trigger(String schema, String fix) {}

    /**
     * What is wrong in one database.
     *
     * @param plain how many tables should be encrypted but are not
     * @param named the first of them
     */
    record Gaps(List<Trigger> triggers, long plain, List<String> named) {}

    @Override
    public void examine(ProbeReport report) {
        report.withServer(server, state -> {
            report.add(loaded(state));
            if (!isLoaded(state)) {
                return;
            }
            List<String> names = new ArrayList<>();
            access.with(
                    SessionMode.SQL,
                    connection ->
                            await(connection.query(DATABASES)).rows().forEach(row -> names.add(text(row, "datname"))));
            List<TdeAdvice.Database> databases = new ArrayList<>();
            AtomicReference<String> version = new AtomicReference<>("");
            names.stream()
                    .limit(MOST_DATABASES)
                    .forEach(name -> examineDatabase(report, name, databases, version::set));
            new TdeVersion(String.valueOf(version.get())).findings().forEach(report::add);
            TdeAdvice.of(state, databases).forEach(report::add);
            if (names.size() > MOST_DATABASES) {
                report.skip(names.size() - MOST_DATABASES + " databases beyond the first " + MOST_DATABASES
                        + " were not checked");
            }
        });
    }

    static boolean isLoaded(ServerState state) {
        return state.loads(NAME);
    }

    static Finding loaded(ServerState state) {
        if (state.loads(OpenPgTde.NAME)) {
            return Finding.warning(NAME, OpenPgTde.FOUND, OpenPgTde.HINT);
        }
        if (!isLoaded(state)) {
            return Finding.ok(NAME, "not loaded");
        }
        if (state.pendingRestart().contains("pg_tde.wal_encrypt")) {
            return Finding.warning(
                    NAME,
                    "pg_tde.wal_encrypt was changed and is still "
                            + state.setting("pg_tde.wal_encrypt").orElse("off") + " until a restart",
                    "restart the server");
        }
        return "on".equals(state.setting("pg_tde.wal_encrypt").orElse(""))
                ? Finding.ok(
                        NAME,
                        "loaded, and pg_tde.wal_encrypt is on; only the data directory shows whether that takes effect")
                : Finding.ok(NAME, "loaded, and pg_tde.wal_encrypt is off");
    }

    /** The role may be forbidden to call the function. That must not hide what else is wrong in the database. */
    private static Optional<String> versionOf(PostgresConnection connection, String schema) {
        try {
            QueryResult answer = await(connection.query("SELECT " + schema + ".pg_tde_version() AS version"));
            return Optional.of(text(answer.single(), "version"));
        } catch (PostgresFailed refused) {
            return Optional.empty();
        }
    }

    /** If the database has the extension, {@code databases} gets it, and {@code version} that of the loaded library. */
    private void examineDatabase(
            ProbeReport report, String database, List<TdeAdvice.Database> databases, Consumer<String> version) {
        try {
            access.with(database, connection -> {
                List<Trigger> triggers = await(connection.query(TRIGGERS)).rows().stream()
                        .map(TdeProbe::trigger)
                        .toList();
                UnencryptedTables.in(database, connection).ifPresent(report::add);
                // Without the trigger functions, the database does not have the extension.
                if (!triggers.isEmpty()) {
                    String schema = RoleSql.identifier(triggers.get(0).schema());
                    versionOf(connection, schema).ifPresent(version);
                    List<QueryResult.Row> plain = await(connection.query(String.format(Locale.ROOT, PLAIN, schema)))
                            .rows();
                    long number = plain.isEmpty() ? 0 : Long.parseLong(text(plain.get(0), "number"));
                    judged(
                                    database,
                                    new Gaps(
                                            triggers,
                                            number,
                                            plain.stream()
                                                    .map(row -> text(row, "name"))
                                                    .toList()))
                            .forEach(report::add);
                    QueryResult.Row use = await(connection.query(USE)).single();
                    databases.add(new TdeAdvice.Database(
                            database,
                            Long.parseLong(text(use, "tables")) - number,
                            text(use, "enforces").equals("on"),
                            Long.parseLong(text(use, "temp_files"))));
                }
            });
        } catch (PostgresFailed refused) {
            report.skip("whether the tables of database " + database + " are encrypted could not be checked: "
                    + Finding.text(refused));
        }
    }

    private static Trigger trigger(QueryResult.Row row) {
        String schema = text(row, "schema");
        String function = text(row, "function");
        String on = function.replaceAll("pg_tde_(ddl_command_[a-z]+)_capture", "$1");
        String name = row.text("name");
        if (name == null) {
            String made = on.replace("ddl_command_", "pg_tde_ddl_");
            return new Trigger(
                    schema,
                    "CREATE EVENT TRIGGER " + made + " ON " + on + " EXECUTE FUNCTION " + RoleSql.identifier(schema)
                            + "." + function + "(); ALTER EVENT TRIGGER " + made + " ENABLE ALWAYS;");
        }
        return new Trigger(
                schema,
                "t".equals(row.text("always"))
                        ? ""
                        : "ALTER EVENT TRIGGER " + RoleSql.identifier(name) + " ENABLE ALWAYS;");
    }

    static List<Finding> judged(String database, Gaps gaps) {
        List<Finding> findings = new ArrayList<>();
        String fixes = gaps.triggers().stream()
                .map(Trigger::fix)
                .filter(fix -> !fix.isEmpty())
                .collect(Collectors.joining(" "));
        if (!fixes.isEmpty()) {
            findings.add(Finding.warning(
                    NAME,
                    "database " + database
                            + ": pg_tde's event triggers are missing, or do not fire in every session: a new"
                            + " table of tde_heap may be stored unencrypted, without a warning",
                    fixes + "  (in database " + database + ")"));
        }
        if (gaps.plain() > 0) {
            String first = gaps.named().get(0);
            findings.add(Finding.warning(
                    NAME,
                    "database " + database + ": " + gaps.plain() + (gaps.plain() == 1 ? " table" : " tables")
                            + " of tde_heap NOT encrypted: " + String.join(", ", gaps.named())
                            + (gaps.plain() > gaps.named().size() ? ", …" : ""),
                    "ALTER TABLE " + first + " SET ACCESS METHOD heap; ALTER TABLE " + first
                            + " SET ACCESS METHOD tde_heap;  (in database " + database
                            + "; each statement rewrites the table)"));
        }
        return findings.isEmpty()
                ? List.of(Finding.ok(
                        NAME, "database " + database + ": its tables of tde_heap are encrypted, and new ones will be"))
                : findings;
    }

    private static String text(QueryResult.Row row, String column) {
        return Objects.requireNonNullElse(row.text(column), "");
    }
}
