package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Backups with {@code backup.changes: summaries} on a real server. A copy must have the rows of the origin, by table and by index alone. */
@ExtendWith(TestEnvironment.Provided.class)
final class SummariesTest {
    private static final String USED = "from WAL summaries";
    private static final String ROWS = "SELECT i, md5(i || '%s') || repeat('x', 200) FROM generate_series(%d, %d) i";
    private static final List<String> TABLES = List.of("changed", "cut", "emptied", "moved", "idle", "logged");

    private final TestEnvironment environment;
    private int copies;
    /** Where the server of the latest backup has its tablespace. */
    private String tablespace = "";

    SummariesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void copies_haveTheRowsOfTheirOrigin_whateverHasHappenedToItsFiles() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of("summarize_wal", "on"));
            server.start();
            fill(cluster, server);
            backup(cluster, server);

            change(server);
            assertThat(backup(cluster, server)).contains(USED).doesNotContain("saved reading 0 B");
            run(
                    server,
                    "postgres",
                    "UPDATE changed SET content = 'again' WHERE id % 1999 = 0",
                    "VACUUM cut",
                    "INSERT INTO cut " + ROWS.formatted("third", 40_001, 45_000));
            requireCopy(cluster, server, backup(cluster, server), USED);

            server.stop();
            server.start();
            assertThat(backup(cluster, server)).contains("the server was restarted");
            standby(cluster, server);
        }
    }

    private static void fill(Cluster cluster, PostgresServer server) throws SQLException {
        run(
                server,
                "postgres",
                "CREATE TABLESPACE other LOCATION '" + cluster.newDirectory("other") + "'",
                "CREATE DATABASE model");
        // pg_tde refuses FILE_COPY for encrypted tables, so this database has a plain one.
        for (String table : TABLES) {
            run(
                    server,
                    "postgres",
                    "CREATE " + (table.equals("logged") ? "UNLOGGED " : "") + "TABLE " + table
                            + " (id integer PRIMARY KEY, content text)",
                    "INSERT INTO " + table + " " + ROWS.formatted("first", 1, 15_000));
        }
        run(server, "postgres", "VACUUM (FREEZE) changed, cut");
        run(
                server,
                "model",
                "CREATE TABLE copied (id integer PRIMARY KEY, content text) USING heap",
                "INSERT INTO copied " + ROWS.formatted("first", 1, 15_000));
        run(server, "postgres", "CREATE DATABASE twin TEMPLATE model STRATEGY file_copy OID 70000");
    }

    private static void change(PostgresServer server) throws SQLException {
        run(server, "model", "UPDATE copied SET content = 'second' WHERE id % 50 = 0");
        run(
                server,
                "postgres",
                "DELETE FROM changed WHERE id BETWEEN 9000 AND 9100",
                "UPDATE changed SET content = 'second' WHERE id % 997 = 0",
                "DELETE FROM cut WHERE id > 7000",
                "VACUUM cut",
                "INSERT INTO cut " + ROWS.formatted("second", 20_001, 30_000),
                "TRUNCATE emptied",
                "INSERT INTO emptied " + ROWS.formatted("second", 1, 9000),
                "ALTER TABLE moved SET TABLESPACE other",
                "ALTER TABLE logged SET LOGGED",
                // This sets hint bits.
                "SELECT count(*) FROM idle",
                // The same files come back with other content, and no WAL names their blocks.
                "DROP DATABASE twin",
                "CREATE DATABASE twin TEMPLATE model STRATEGY file_copy OID 70000");
    }

    private void standby(Cluster cluster, PostgresServer primary) throws Exception {
        try (Connection session = primary.connect()) {
            Cluster.archiveEverything(session);
        }
        PostgresServer standby = restore(cluster, "--latest");
        Cluster.makeStandby(standby, "summarize_wal = on");
        standby.start();
        replay(primary, standby);
        assertThat(backup(cluster, standby)).contains("the parent backup is from node");

        run(
                primary,
                "postgres",
                "DELETE FROM idle WHERE id % 701 = 0",
                "UPDATE moved SET content = 'third' WHERE id % 701 = 0");
        replay(primary, standby);
        requireCopy(cluster, primary, backup(cluster, standby), USED);
    }

    /** Lets the standby replay all of the primary's WAL, and make a restartpoint. */
    private static void replay(PostgresServer primary, PostgresServer standby) throws SQLException {
        try (Connection first = primary.connect();
                Connection second = standby.connect()) {
            Cluster.execute(first, "CHECKPOINT");
            String position = Cluster.text(first, "SELECT pg_current_wal_insert_lsn()");
            Cluster.archiveEverything(first);
            Cluster.await(second, "SELECT pg_last_wal_replay_lsn() >= '" + position + "'", "the standby has replayed");
            Cluster.execute(second, "CHECKPOINT");
        }
    }

    private String backup(Cluster cluster, PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            tablespace = Cluster.text(
                    session, "SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 'other'");
        }
        return cluster.backup(
                        server,
                        "--set",
                        "backup.changes=summaries",
                        "--set",
                        "cluster.prod.data-directory=" + server.dataDirectory())
                .output();
    }

    private PostgresServer restore(Cluster cluster, String... target) {
        copies++;
        List<String> words = new ArrayList<>(List.of(target));
        words.addAll(List.of("--tablespace-map", tablespace + "=" + cluster.newDirectory("other" + copies)));
        return cluster.restore("copy" + copies, words.toArray(String[]::new));
    }

    private void requireCopy(Cluster cluster, PostgresServer origin, String report, String expected)
            throws SQLException {
        assertThat(report).contains(expected);
        String label = report.lines()
                .filter(line -> line.startsWith("backup "))
                .findFirst()
                .orElseThrow()
                .substring("backup ".length());
        // The standby's backup ends with the archive's last segment, so no record follows the consistent point.
        PostgresServer copy = restore(cluster, "--backup", label, "--immediate");
        copy.start();
        try {
            assertThat(rows(copy)).isEqualTo(rows(origin));
        } catch (SQLException e) {
            throw new AssertionError(copy.lastLog(), e);
        }
        copy.stopAtOnce();
    }

    private static List<String> rows(PostgresServer server) throws SQLException {
        List<String> all = new ArrayList<>();
        for (String table : TABLES) {
            all.add(rows(server, "postgres", table));
        }
        all.add(rows(server, "twin", "copied"));
        return all;
    }

    private static String rows(PostgresServer server, String database, String table) throws SQLException {
        try (Connection session = server.connect(database)) {
            String byTable = Cluster.text(
                    session, "SELECT count(*) || ' ' || sum(hashtext(id || content)::bigint) FROM " + table);
            Cluster.execute(session, "SET enable_seqscan = off; SET enable_bitmapscan = off");
            String byIndex = "SELECT count(id) || ' ' || sum(id) FROM " + table;
            assertThat(Cluster.texts(session, "EXPLAIN " + byIndex)).anyMatch(line -> line.contains("Index Only Scan"));
            return table + ": " + byTable + ", by index " + Cluster.text(session, byIndex);
        }
    }

    private static void run(PostgresServer server, String database, String... statements) throws SQLException {
        try (Connection session = server.connect(database)) {
            for (String statement : statements) {
                Cluster.execute(session, statement);
            }
        }
    }
}
