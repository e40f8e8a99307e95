package io.tidemark.it.backup;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.FileHarm;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.it.cluster.PausedBackup;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backup notices a table that has lost its file or a part of it, and nothing else. With {@code -Dtidemark.pg_tde} the server is encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
final class LostRelationsTest {
    private static final String ORDERS = "(table postgres.public.orders)";
    private static final String ROWS = "SELECT id, repeat('x', 100) note FROM generate_series(1, 5000) id";

    private final Cluster cluster;
    private PostgresServer server;

    LostRelationsTest(TestEnvironment environment) {
        cluster = (System.getProperty("tidemark.pg_tde") == null
                        ? Cluster.of(environment)
                        : Cluster.encrypted(environment))
                .warningOnlyOf("[repository-damaged]", "is a link", "skipping special file");
    }

    @BeforeEach
    void start() {
        cluster.initRepositories();
        server = cluster.newServer(Map.of());
        server.start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void sql(String... statements) throws SQLException {
        try (Connection session = server.connect()) {
            for (String statement : statements) {
                execute(session, statement);
            }
        }
    }

    private Closeable harm(FileHarm harm, String table) throws SQLException, IOException {
        try (Connection session = server.connect()) {
            execute(session, "CHECKPOINT");
            return harm.to(
                    server.dataDirectory().resolve(text(session, "SELECT pg_relation_filepath('" + table + "')")),
                    cluster.directory().resolve("away"));
        }
    }

    private String failedBackup(String option) {
        return cluster.fails(
                4,
                "backup",
                "--checkpoint=fast",
                option,
                "--set=cluster.prod.retention.keep-last=2",
                "--set=cluster.prod.retention.grace=0s",
                "--set=cluster.prod.connection=" + cluster.connection(server));
    }

    private String restoredRows(String table) throws SQLException {
        PostgresServer copy = cluster.restore("copy", "--action", "promote");
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            return text(session, "SELECT count(*) FROM " + table);
        } finally {
            cluster.destroy(copy);
        }
    }

    private String verdictOfInfo() {
        return cluster.product().run("info").output().lines().findFirst().orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(FileHarm.class)
    void harmedTable_isNamed_andItsBackupsReplaceNoSoundOne(FileHarm harm) throws Exception {
        sql("CREATE TABLE orders AS " + ROWS);
        String sound = Cluster.label(cluster.backup(server));

        try (Closeable back = harm(harm, "orders")) {
            for (String option : List.of("--read=connection", "--read=files", "--full")) {
                assertThat(failedBackup(option)).contains("is stored, but it lacks", ORDERS);
            }
            cluster.product()
                    .run("expire", "--set=cluster.prod.retention.keep-last=2", "--set=cluster.prod.retention.grace=0s");
            assertThat(verdictOfInfo()).doesNotContain("OK");
            assertThat(cluster.fails(4, "verify", "--quick")).contains(ORDERS);
            cluster.run("verify", "--backup", sound);
            assertThat(restoredRows("orders")).isEqualTo("5000");
        }

        cluster.backup(server);
        assertThat(verdictOfInfo()).contains("OK");
    }

    @Test
    void tableThatIsCutAfterItHasGrown_staysLostWhenItGrowsAgain_untilItIsRewritten() throws Exception {
        cluster.backup(server);
        sql("CREATE TABLE orders AS " + ROWS, "CREATE TABLE rewritten AS " + ROWS, "VACUUM FULL rewritten");
        harm(FileHarm.CUT, "orders");
        harm(FileHarm.CUT, "rewritten");
        server.stop();
        server.start();

        assertThat(failedBackup("--read=files")).contains(ORDERS, "(table postgres.public.rewritten)");
        sql("INSERT INTO orders " + ROWS, "DROP TABLE rewritten");
        assertThat(failedBackup("--read=connection")).contains(ORDERS).doesNotContain("rewritten");

        sql("VACUUM FULL orders");
        cluster.backup(server);
    }

    @Test
    void firstBackup_namesTheOwnerOfLostLongValues_andACutTable_alsoIfTheServerIsStopped() throws Exception {
        sql("CREATE TABLE orders AS " + ROWS);
        String toast;
        try (Connection session = server.connect()) {
            toast = text(session, "SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'orders'");
            Cluster.archiveEverything(session);
        }
        harm(FileHarm.DELETED, toast);
        harm(FileHarm.CUT, "orders");

        assertThat(failedBackup("--read=files")).contains("long values of table postgres.public.orders", ORDERS);
        server.stop();
        assertThat(cluster.fails(
                        4, "backup", "--from-directory", server.dataDirectory().toString()))
                .contains("is stored, but it lacks", "long values of table postgres.public.orders", ORDERS);
    }

    @Test
    void ddlAndVacuum_beforeAndDuringABackup_giveNoAlarm() throws Exception {
        List<String> changes = List.of(
                "DELETE FROM %s1 WHERE id > 100",
                "VACUUM %s1",
                "TRUNCATE %s2",
                "DROP TABLE %s3",
                "VACUUM FULL %s4",
                "BEGIN; TRUNCATE %s5; INSERT INTO %s5 " + ROWS + "; TRUNCATE %s5; COMMIT",
                "BEGIN; CREATE TABLE %s6 AS " + ROWS + "; ROLLBACK");
        for (int i = 1; i <= 5; i++) {
            sql("CREATE TABLE before" + i + " AS " + ROWS, "CREATE TABLE during" + i + " AS " + ROWS);
        }
        Path space = cluster.newDirectory("space");
        sql("CREATE UNLOGGED TABLE scratch AS " + ROWS, "CREATE TABLESPACE space LOCATION '" + space + "'");
        server.stop();
        cluster.backup();
        server.start();
        sql(changes.stream().map(one -> one.replace("%s", "before")).toArray(String[]::new));
        server.stopAtOnce();
        server.start();

        // The server sends tablespaces first.
        Path large;
        try (Stream<Path> version = Files.list(space)) {
            large = version.findFirst().orElseThrow().resolve("large");
        }
        cluster.programs().account().give(Files.write(large, new byte[PausedBackup.LARGE_BYTES]));
        try (PausedBackup backup = new PausedBackup(cluster, server)) {
            backup.pauseIn(large);
            sql(changes.stream().map(one -> one.replace("%s", "during")).toArray(String[]::new));
            Programs.Outcome outcome = backup.finish();
            assertThat(outcome.exit()).as(outcome.said()).isZero();
        }
        cluster.backup(server, "--full");
        cluster.run("verify", "--quick");
    }

    /** COPY extends a table by pages that it may not use, and no WAL record tells a standby of them. */
    @Test
    void standby_withoutThePrimarysUnusedPages_givesNoAlarm_butWithACutTableItDoes() throws Exception {
        cluster.backup(server);
        PostgresServer standby = cluster.restore("standby");
        Cluster.makeStandby(standby, "archive_mode = always");
        sql("CREATE TABLE orders (id int)", "COPY orders FROM PROGRAM 'seq 200000'", "ANALYZE orders");
        cluster.backup(server);
        standby.start();
        String length = "SELECT pg_relation_size('orders')";
        try (Connection primary = server.connect();
                Connection session = standby.connect()) {
            String now = text(primary, "SELECT pg_current_wal_lsn()");
            execute(primary, "CHECKPOINT");
            Cluster.archiveEverything(primary);
            Cluster.await(
                    session, "SELECT pg_last_wal_replay_lsn() > '" + now + "'", "the standby has replayed the table");
            assertThat(Long.parseLong(text(session, length))).isLessThan(Long.parseLong(text(primary, length)));
        }
        cluster.backup(standby);

        PostgresServer primary = server;
        server = standby;
        harm(FileHarm.CUT, "orders");
        assertThat(failedBackup("--read=connection")).contains(ORDERS);
        primary.stop();
    }

    @Test
    void crashAfterVacuumHasRemovedATransactionLog_leavesASoundCluster() throws Exception {
        sql("CREATE TABLE orders AS " + ROWS);
        Mishaps.truncateTransactionLog(server);
        server.stopAtOnce();
        server.start();
        assertThat(server.dataDirectory().resolve("pg_xact/0000")).doesNotExist();

        cluster.backup(server, "--read=files");
        cluster.backup(server, "--read=connection");
        server.stop();
        cluster.backup();
        assertThat(restoredRows("orders")).isEqualTo("5000");
    }

    @Test
    void emptyTablespaceForTemporaryFiles_leavesASoundCluster() throws Exception {
        Path space = cluster.newDirectory("temporary");
        sql("CREATE TABLE orders AS " + ROWS, "CREATE TABLESPACE scratch LOCATION '" + space + "'");
        server.stop();
        Mishaps.empty(space);
        cluster.backup();
        server.start();

        cluster.backup(server, "--read=files");
        cluster.backup(server, "--read=connection");
        cluster.run("verify");
        server.stop();
        assertThat(restoredRows("orders")).isEqualTo("5000");
    }
}
