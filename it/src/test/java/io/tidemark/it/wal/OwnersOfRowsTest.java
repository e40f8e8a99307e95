package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each changed row belongs to a table, or makes the answer doubtful. {@link DrawnSearchTest} draws the cases within one database. */
@ExtendWith(TestEnvironment.Provided.class)
final class OwnersOfRowsTest {
    private static final String DOUBT = "There may be more";

    private final Cluster cluster;
    private final PostgresServer server;
    private final Path files;

    OwnersOfRowsTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        files = cluster.newDirectory("files");
        cluster.initRepositories();
        server = cluster.newServer(Map.of("autovacuum", "off"), "--wal-segsize=1");
        server.start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void tablesThatWereRewrittenBeforeTheBackup_areFound_andTheUndoTakesNoGoodDelete() throws SQLException {
        try (Connection session = server.connect()) {
            run(
                    session,
                    "CREATE TABLE client AS SELECT generate_series(1, 50) AS id",
                    "CREATE TABLE sale (id integer, year integer) PARTITION BY LIST (year)",
                    "CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1)",
                    "CREATE TABLE sale_2 PARTITION OF sale FOR VALUES IN (2)",
                    "INSERT INTO sale SELECT i, 1 + i % 2 FROM generate_series(1, 2000) AS i",
                    "VACUUM FULL client",
                    "VACUUM FULL sale_1");
            cluster.backup(server);
            run(
                    session,
                    "UPDATE client SET id = 0",
                    "DELETE FROM sale WHERE id = 1",
                    "DELETE FROM sale WHERE year = 1");
            Cluster.archiveEverything(session);
        }

        assertThat(find("client"))
                .contains("postgres.public.client: 50 updated")
                .doesNotContain(DOUBT);
        assertThat(undo("delete from sale"))
                .contains("2 transactions match", "1000 rows of public.sale_1", "1 row of public.sale_2");
    }

    @Test
    void tableFromATemplate_isADoubt_untilABackupNamesIt() throws SQLException {
        try (Connection session = server.connect()) {
            run(session, "CREATE DATABASE pattern");
            try (Connection pattern = server.connect("pattern")) {
                run(
                        pattern,
                        "CREATE TABLE orders AS SELECT generate_series(1, 700) AS id",
                        "CREATE TABLE notes AS SELECT 1 AS id");
            }
            run(session, "CREATE TABLE orders AS SELECT 1 AS id", "CREATE TABLE other AS SELECT 1 AS id");
            cluster.backup(server);
            run(session, "DELETE FROM orders", "DELETE FROM other", "CREATE DATABASE tenant TEMPLATE pattern");
            String accident;
            try (Connection tenant = server.connect("tenant")) {
                Cluster.archiveEverything(session);
                run(tenant, "BEGIN", "DELETE FROM orders");
                accident = Cluster.text(tenant, "SELECT pg_current_xact_id()");
                run(tenant, "COMMIT", "DROP TABLE notes");
            }
            Cluster.archiveEverything(session);

            assertThat(List.of(find("orders"), find("tenant.public.orders"), undo("delete from orders")))
                    .allMatch(
                            said -> said.contains(DOUBT + ": transaction " + accident) && said.contains("700 deleted"));
            assertThat(undo("delete from tenant.public.orders"))
                    .contains("no transaction is known to match", "--xid " + accident);
            assertThat(List.of(find("other"), find("postgres.public.orders"))).noneMatch(said -> said.contains(DOUBT));

            cluster.backup(server);
            assertThat(find("orders"))
                    .contains("tenant.public.orders: 700 deleted")
                    .doesNotContain(DOUBT);
        }
    }

    @Test
    void laterDropOfATableWithoutAName_isNotPassedOver() throws SQLException {
        try (Connection session = server.connect()) {
            run(session, "CREATE TABLE notes AS SELECT 1 AS id");
        }
        try (Connection session = server.connect("template1")) {
            cluster.backup(server);
            run(
                    session,
                    "CREATE TABLE notes AS SELECT 1 AS id",
                    "CREATE TABLE other AS SELECT 1 AS id",
                    "DROP TABLE notes, other",
                    "CREATE DATABASE tenant TEMPLATE postgres");
            try (Connection tenant = server.connect("tenant")) {
                run(tenant, "DROP TABLE notes");
            }
            Cluster.archiveEverything(session);
        }

        assertThat(cluster.fails(
                        8,
                        "restore",
                        "--dry-run",
                        "--to",
                        cluster.directory() + "/copy",
                        "--before",
                        "drop table notes"))
                .contains("there may be more", "whose name is not known", "--exclusive");
        assertThat(cluster.run(
                                "restore",
                                "--dry-run",
                                "--to",
                                cluster.directory() + "/copy",
                                "--before",
                                "drop table other")
                        .output())
                .contains("public.other was dropped");
    }

    /** The archive of a cluster that is older than Tidemark has no CREATE TABLE. */
    @Test
    void rowsBeforeTheFirstBackup_getTheirNamesFromIt() throws SQLException {
        try (Connection session = server.connect()) {
            run(
                    session,
                    "ALTER SYSTEM SET archive_command = 'true'",
                    "SELECT pg_reload_conf()",
                    "CREATE TABLE sale (id integer) PARTITION BY RANGE (id)",
                    "CREATE TABLE sale_1 PARTITION OF sale DEFAULT",
                    "INSERT INTO sale SELECT generate_series(1, 30)",
                    "CREATE TABLE other AS SELECT 1 AS id");
            Cluster.archiveEverything(session);
        }
        server.stop();
        server.start();
        try (Connection session = server.connect()) {
            run(session, "ALTER SYSTEM RESET archive_command", "SELECT pg_reload_conf()", "DELETE FROM sale");
            cluster.backup(server);
        }

        assertThat(find("sale")).contains("postgres.public.sale_1: 30 deleted").doesNotContain(DOUBT);
        assertThat(find("other")).contains("found no committed change").doesNotContain(DOUBT);
    }

    private String find(String table) {
        return cluster.run("wal", "find", "--table", table).output();
    }

    private String undo(String statement) {
        String said =
                cluster.fails(8, "extract", "--undo", "--before", statement, "--yes", "--out", files + "/undo.sql");
        System.out.println(said);
        return said;
    }

    private static void run(Connection session, String... statements) throws SQLException {
        for (String statement : statements) {
            Cluster.execute(session, statement);
        }
    }
}
