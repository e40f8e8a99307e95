package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.manual.ShownOutput;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Streamed WAL with the commands that read it, and a receiver that follows a failover. */
@ExtendWith(TestEnvironment.Provided.class)
final class ReceiveTest {
    private final Cluster cluster;
    private final Path never;
    private final Ledger ledger = new Ledger(37_101);

    ReceiveTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("local", "far?")).withOtherPrincipalKey();
        never = cluster.newDirectory("never");
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void commitsThatAreOnlyStreamed_areRestoredFoundCopiedAndVerified() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        try (WalReceiver receiver = WalReceiver.start(cluster, server);
                Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE doomed AS SELECT 1 AS one");
            archiveWith(session, "false");
            ledger.write(session, 5);
            Cluster.execute(session, "SELECT pg_switch_wal()");
            if (cluster.isEncrypted()) {
                PgTde.rotate(session, "second", "ring");
            }
            Cluster.execute(session, "CREATE TABLESPACE late LOCATION '" + cluster.newDirectory("late") + "'");
            Cluster.execute(session, "CREATE TABLE late TABLESPACE late AS SELECT 1 AS one");
            Ledger.Commit middle = stored(session);
            Ledger.Commit beforeDrop = stored(session);
            Cluster.execute(session, "DROP TABLE doomed");
            Ledger.Commit last = stored(session);
            receiver.kill();
            List<Path> origins = list(cluster.directory().resolve("late"));

            String[] otherKey = cluster.isEncrypted()
                    ? new String[] {"--principal-key", "other:" + PgTde.OTHER_KEY}
                    : new String[0];
            assertThat(cluster.recovered("latest", otherKey)).isEqualTo(last.state());
            assertThat(list(cluster.directory().resolve("late")))
                    .as("the origin's tablespace")
                    .isEqualTo(origins);
            assertThat(cluster.recovered("time", "--time", middle.time())).isEqualTo(middle.state());
            assertThat(cluster.recovered("before", "--before", "drop table doomed", "--yes"))
                    .isEqualTo(beforeDrop.state());
            assertThat(restore("--lsn", Cluster.text(session, "SELECT pg_current_wal_flush_lsn() + 8192"))
                            .exit())
                    .isEqualTo(8);

            cluster.run("copy", "--from", "local", "--to", "far");
            cluster.run("verify");
            assertThat(cluster.recovered("far-copy", "--repository", "far")).isEqualTo(last.state());
            holeIsNoticedAndRepaired();

            archiveWith(session, cluster.product().archiveCommand());
            Cluster.archiveEverything(session);
            cluster.run("expire", "--set", "cluster.prod.retention.keep-last=1");
            assertThat(WalReceiver.pieces(cluster, "local")).isEmpty();
        }
    }

    private void holeIsNoticedAndRepaired() throws Exception {
        PostgresServer planned = cluster.restore("planned", "--repository", "local");
        List<Path> pieces = WalReceiver.pieces(cluster, "local");
        Files.delete(pieces.get(pieces.size() - 2));

        assertThat(restore("--repository", "local").said()).contains("missing on the way to the target");
        planned.tryStart();
        Cluster.awaitStop(planned);
        assertThat(planned.lastLog()).contains("a later piece is there");
        assertThat(cluster.product().run("verify", "--repository", "local").exit())
                .isEqualTo(4);

        cluster.run("verify", "--repository", "local", "--repair");
        assertThat(WalReceiver.pieces(cluster, "local")).isEqualTo(pieces);
        assertThat(restore("--repository", "local").exit()).isZero();
    }

    @Test
    void promotedStandby_getsTheCommitsThatOnlyTheReceiverHad_andTheOldPrimaryIsRefused() throws Exception {
        cluster.initRepositories();
        PostgresServer primary = cluster.newServerWith(ledger);
        // Without a primary to stream from, this standby has only archived WAL.
        PostgresServer standby = cluster.restore("standby", "--standby");
        standby.start();
        WalReceiver.name(cluster, standby, primary);
        Programs.Running daemon = cluster.start(
                "daemon",
                "--set",
                WalReceiver.connection(cluster),
                "--set",
                "cluster.prod.receive.in-daemon=true",
                "--set",
                "cluster.prod.receive.synchronous=true",
                "--set",
                "daemon.metrics=off");
        Ledger.Commit last;
        try (Connection session = primary.connect()) {
            WalReceiver.awaitStored(session);
            assertThat(check(primary))
                    .containsPattern("FAIL +synchronous +commits need not wait")
                    .contains("slot \"tidemark\" can fill pg_wal");
            Cluster.execute(session, "ALTER SYSTEM SET max_slot_wal_keep_size = '10GB'");
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_replication WHERE sync_state = 'sync'",
                    "the receiver is synchronous");
            assertThat(check(primary))
                    .contains("a commit returned only after repository \"local\" had it")
                    .doesNotContain("can fill pg_wal");
            last = ledger.write(session, 5);
        }
        Cluster.kill(primary);

        try (Connection session = standby.connect()) {
            Cluster.promote(session);
            assertThat(Ledger.read(session)).isEqualTo(last.state());
            last = stored(session);
        }
        standby.stopAtOnce();
        daemon.process().destroy();
        System.out.println(daemon.outcome(Duration.ofMinutes(1)).said());
        assertThat(cluster.recovered("after-failover")).isEqualTo(last.state());

        primary.start();
        assertRefused(primary, 8, "stale primary");
    }

    @Test
    void check_judgesTheServersSynchronousCommit_notThatOfItsOwnSession() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        try (Connection session = server.connect()) {
            Cluster.execute(session, "SET synchronous_commit = local");
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_commit = off");
            Cluster.execute(session, "ALTER DATABASE postgres SET synchronous_commit = on");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            String off = "FAIL +synchronous +commits do not wait for the receiver: synchronous_commit is off\n +HINT: ";
            assertThat(check(server)).containsPattern(off + "ALTER SYSTEM");
            assertThat(check(cluster.connection(server) + " options=-csynchronous_commit=on"))
                    .containsPattern(off + "ALTER SYSTEM");

            Cluster.execute(session, "ALTER SYSTEM RESET synchronous_commit");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.execute(session, "ALTER ROLE ALL SET synchronous_commit = off");
            assertThat(check(server)).containsPattern(off + "ALTER ROLE ALL RESET");

            Cluster.execute(session, "ALTER ROLE ALL RESET synchronous_commit");
            Cluster.execute(session, "ALTER DATABASE postgres SET synchronous_commit = off");
            assertThat(check(server)).contains(ShownOutput.of("docs/recover/on-call.md", "Commits hang"));
            try (WalReceiver receiver = WalReceiver.start(cluster, server, "--synchronous")) {
                Cluster.await(
                        session,
                        "SELECT count(*) = 1 FROM pg_stat_replication WHERE sync_state = 'sync'",
                        "the receiver is synchronous");
                assertThat(check(server))
                        .containsPattern("WARN +synchronous +commits of database postgres do not wait")
                        .contains("a commit returned only after")
                        .doesNotContainPattern("FAIL +synchronous");
            }
        }
    }

    @Test
    void commitWaitsWhileTheStoreIsAway_andServersWithOtherWalAreRefused() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("synchronous_standby_names", "tidemark"), "--wal-segsize=1");
        assertThat(cluster.programs()
                        .run(
                                List.of(
                                        "cp",
                                        "-aT",
                                        "data",
                                        cluster.newDirectory("snapshot").toString()),
                                cluster.directory(),
                                Duration.ofMinutes(1))
                        .exit())
                .isZero();
        server.start();
        try (WalReceiver receiver = WalReceiver.start(cluster, server, "--synchronous");
                Connection session = server.connect();
                Connection waiting = server.connect()) {
            Cluster.execute(session, "CREATE TABLE t (id int)");
            Path pieces = WalReceiver.pieces(cluster, "local").get(0).getParent();
            Files.setPosixFilePermissions(pieces, PosixFilePermissions.fromString("r-x------"));
            FutureTask<String> commit =
                    new FutureTask<>(() -> Cluster.text(waiting, "INSERT INTO t VALUES (1) RETURNING id"));
            new Thread(commit, "commit").start();
            String first = Cluster.text(session, "SELECT coalesce(max(pid), 0) FROM pg_stat_replication");
            Cluster.await(
                    session,
                    "SELECT max(pid) <> " + first + " FROM pg_stat_replication",
                    "the receiver has failed, and has connected again");
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
                    "the commit waits");
            assertThat(Cluster.text(
                            session, "SELECT restart_lsn < pg_current_wal_flush_lsn() FROM pg_replication_slots"))
                    .isEqualTo("t");

            Files.setPosixFilePermissions(pieces, PosixFilePermissions.fromString("rwx------"));
            assertThat(commit.get(2, TimeUnit.MINUTES)).isEqualTo("1");
            assertThat(receiver.kill()).contains("TM-RCV-002");
        }
        server.stopAtOnce();

        PostgresServer setBack = cluster.serverOn("snapshot");
        setBack.configure(Map.of("synchronous_standby_names", "", "archive_command", "false"));
        setBack.start();
        assertRefused(setBack, 4, "its WAL ends at");
        try (Connection session = setBack.connect()) {
            Cluster.execute(session, "CREATE TABLE other AS SELECT generate_series(1, 1000) AS id");
        }
        assertRefused(setBack, 4, "differs from what was streamed before");
    }

    @Test
    void serverWithPgTde_isRefusedOverANetworkWithoutTls() throws Exception {
        cluster.initRepositories();
        // The receiver knows pg_tde by this setting, which a server without the extension shows too once it is set.
        PostgresServer server =
                cluster.newServer(cluster.isEncrypted() ? Map.of() : Map.of("pg_tde.wal_encrypt", "off"));
        server.start();

        try (NetworkPort port = NetworkPort.leadingTo(server.port());
                Connection session = server.connect()) {
            if (!cluster.isEncrypted()) {
                // It asks for a setting that may not exist only if the cluster has archived key files of pg_tde.
                String system = Cluster.text(session, "SELECT system_identifier FROM pg_control_system()");
                Cluster.archiveEverything(session);
                Files.createFile(
                        Files.createDirectory(cluster.repository("local").resolve("prod/" + system + "/tde"))
                                .resolve("keys"));
            }
            String connection = cluster.connection(server) + " " + port.conninfo();
            Programs.Outcome refused = cluster.start(
                            "receive", "--set", "cluster.prod.receive.connection=" + connection)
                    .outcome(Duration.ofMinutes(1));

            assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
            assertThat(refused.errors()).contains("has pg_tde", "sslmode=verify-full");
            assertThat(WalReceiver.pieces(cluster, "local")).isEmpty();
            assertThat(Cluster.text(session, "SELECT count(*) FROM pg_replication_slots"))
                    .isEqualTo("0");
        }
    }

    @Test
    void plainServer_logsNoErrorAboutPgTde_overANetworkWithoutTls() throws Exception {
        cluster.withoutPgTde().initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();

        try (NetworkPort port = NetworkPort.leadingTo(server.port());
                Connection session = server.connect()) {
            var unused = cluster.start(
                    "receive",
                    "--set",
                    "cluster.prod.receive.connection=" + cluster.connection(server) + " " + port.conninfo());
            WalReceiver.awaitStored(session);
            cluster.killProcesses(List.of("receive"));

            assertThat(server.lastLog()).doesNotContain("pg_tde.wal_encrypt");
        }
    }

    private void assertRefused(PostgresServer server, int exit, String why) {
        Programs.Outcome refused = WalReceiver.start(cluster, server).outcome();
        assertThat(refused.exit()).as(refused.said()).isEqualTo(exit);
        assertThat(refused.errors()).contains(why);
    }

    private Ledger.Commit stored(Connection session) throws SQLException {
        Ledger.Commit commit = ledger.write(session, 2);
        WalReceiver.awaitStored(session);
        return commit;
    }

    private String check(PostgresServer server) {
        return check(cluster.connection(server));
    }

    private String check(String connection) {
        return cluster.product()
                .run(
                        "check",
                        "--verbose",
                        "--set",
                        "cluster.prod.connection=" + connection,
                        "--set",
                        "cluster.prod.receive.synchronous=true")
                .said();
    }

    private Programs.Outcome restore(String... options) {
        List<String> words = new ArrayList<>(List.of("--dry-run", "--to", never.toString()));
        words.addAll(List.of(options));
        return cluster.product().run("restore", words.toArray(String[]::new));
    }

    private static void archiveWith(Connection session, String command) throws SQLException {
        Cluster.execute(session, "ALTER SYSTEM SET archive_command = $$" + command + "$$");
        Cluster.execute(session, "SELECT pg_reload_conf()");
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }
}
