package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Everything that was dropped or truncated must be listed with its name, which comes from a backup or from the WAL. Tables that
 * were only rewritten must not be listed.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class DroppedNamesTest {
    private final TestEnvironment environment;

    DroppedNamesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    /** The system catalogs have another layout in each version. */
    static IntStream versions() {
        return Effort.atLeast(10) ? IntStream.rangeClosed(15, Cluster.NEWEST) : IntStream.of(15, Cluster.NEWEST);
    }

    @ParameterizedTest(name = "PostgreSQL {0}")
    @MethodSource("versions")
    void droppedAndTruncatedTables_areListedByName_andNoOthers(int major) throws SQLException {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of("max_prepared_transactions", "2"), "--wal-segsize=1");
            server.start();
            try (Connection session = server.connect()) {
                before(session);
                cluster.backup(server);
                writtenAnew(session);
                lost(session);
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);

            String json = cluster.run("wal", "find", "--dropped", "--count", "50", "--json")
                    .output();

            assertThat(events(json))
                    .containsExactly(
                            "truncate postgres.shop.orders",
                            "truncate postgres.shop.orders",
                            "drop postgres.shop.orders",
                            "drop postgres.public.\"Odd \"\"Name\"\"\"",
                            "drop postgres.shop.renamed postgres.shop.totals",
                            "drop postgres.public.prepared",
                            "drop postgres.shop.again postgres.shop.orders postgres.shop.sums",
                            "drop-database crm");
        }
    }

    private static void before(Connection session) throws SQLException {
        run(
                session,
                "CREATE DATABASE crm",
                "CREATE SCHEMA shop",
                "CREATE TABLE shop.orders (id integer PRIMARY KEY, line text)",
                "CREATE TABLE shop.items (id integer PRIMARY KEY, line text)",
                "CREATE TABLE \"Odd \"\"Name\"\"\" (id integer)",
                "CREATE TABLE prepared (id integer)",
                "CREATE MATERIALIZED VIEW shop.totals AS SELECT count(*) AS n FROM shop.items");
    }

    private static void writtenAnew(Connection session) throws SQLException {
        run(
                session,
                "INSERT INTO shop.items SELECT i, 'x' FROM generate_series(1, 100) AS i",
                "VACUUM FULL shop.items",
                "CLUSTER shop.items USING items_pkey",
                "REINDEX TABLE shop.items",
                "REFRESH MATERIALIZED VIEW shop.totals",
                "ALTER TABLE shop.orders ALTER COLUMN id TYPE bigint",
                "BEGIN",
                "CREATE TABLE scratch (id integer)",
                "SAVEPOINT a",
                "CREATE TABLE inner_scratch (id integer)",
                "DROP TABLE inner_scratch",
                "RELEASE a",
                "DROP TABLE scratch",
                "COMMIT",
                "CREATE TEMPORARY TABLE passing (id integer)",
                "DROP TABLE passing",
                "BEGIN",
                "DROP TABLE shop.items CASCADE",
                "ROLLBACK");
    }

    private static void lost(Connection session) throws SQLException {
        run(
                session,
                "TRUNCATE shop.orders",
                "INSERT INTO shop.orders VALUES (1, 'one')",
                "BEGIN",
                "SAVEPOINT a",
                "TRUNCATE shop.orders",
                "RELEASE a",
                "COMMIT",
                // a migration that replaces a table
                "BEGIN",
                "DROP TABLE shop.orders",
                "CREATE TABLE shop.orders (id uuid)",
                "COMMIT",
                "DROP TABLE \"Odd \"\"Name\"\"\"",
                "ALTER TABLE shop.items RENAME TO renamed",
                "CREATE TABLE shop.again (id integer)",
                "CREATE MATERIALIZED VIEW shop.sums AS SELECT 1 AS n",
                "DROP TABLE shop.renamed CASCADE",
                "BEGIN",
                "DROP TABLE prepared",
                "PREPARE TRANSACTION 'gone'",
                "COMMIT PREPARED 'gone'",
                "DROP SCHEMA shop CASCADE",
                "DROP DATABASE crm");
    }

    private static void run(Connection session, String... statements) throws SQLException {
        for (String statement : statements) {
            Cluster.execute(session, statement);
        }
    }

    private static List<String> events(String json) {
        List<String> events = new ArrayList<>();
        JsonArray all = JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("events");
        for (int i = 0; i < all.size(); i++) {
            JsonObject event = all.get(i).getAsJsonObject();
            List<String> names = new ArrayList<>();
            event.getAsJsonArray("names").forEach(name -> names.add(name.getAsString()));
            events.add(event.get("event").getAsString() + " " + String.join(" ", names));
        }
        return events;
    }

    /** VACUUM FULL gives other files to the catalogs that have the names, so that their WAL records look like any others. */
    @Test
    void namesAreKnown_afterVacuumFullOfAllCatalogs_andASchemaIsToldFromItsTables() throws SQLException {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
            server.start();
            String dropOfSchema;
            try (Connection session = server.connect()) {
                before(session);
                cluster.backup(server);
                run(session, "VACUUM FULL", "CREATE TABLE young (id integer)", "DROP TABLE young");
                run(session, "ALTER TABLE shop.items RENAME TO renamed", "TRUNCATE shop.renamed", "VACUUM FULL");
                cluster.backup(server);
                run(
                        session,
                        "CREATE SCHEMA app",
                        "CREATE TABLE app.a (id integer)",
                        "BEGIN",
                        "DROP SCHEMA app CASCADE");
                dropOfSchema = Cluster.text(session, "SELECT pg_current_xact_id()");
                run(session, "COMMIT", "CREATE SCHEMA app", "CREATE TABLE app.b (id integer)");
                run(session, "BEGIN", "GRANT USAGE ON SCHEMA app TO PUBLIC", "DROP TABLE app.b", "COMMIT");
                run(session, "ALTER DATABASE crm RENAME TO sales", "DROP DATABASE sales");
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);

            String json = cluster.run("wal", "find", "--dropped", "--count", "50", "--json")
                    .output();
            String plan = cluster.run(
                            "restore",
                            "--dry-run",
                            "--to",
                            cluster.newDirectory("copy").toString(),
                            "--before",
                            "drop schema app cascade")
                    .output();

            assertThat(events(json))
                    .containsExactly(
                            "drop postgres.public.young",
                            "truncate postgres.shop.renamed",
                            "drop postgres.app.a",
                            "drop postgres.app.b",
                            "drop-database sales");
            assertThat(plan).contains("transaction " + dropOfSchema).doesNotContain("app.b");
        }
    }
}
