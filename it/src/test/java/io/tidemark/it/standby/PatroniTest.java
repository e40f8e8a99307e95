package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows docs/platforms/patroni.md with real Patroni, etcd and MinIO. A lost node takes 20 seconds to be noticed, so that part needs a higher effort. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class PatroniTest {
    private static final long SEED = 37_002;
    private static final String TODAYS = """
        SELECT current_setting('archive_command') NOT LIKE '%pgbackrest%'
            AND EXISTS (SELECT FROM pg_hba_file_rules WHERE user_name = '{intern}' AND auth_method = 'reject')""";

    private Cluster cluster;
    private PatroniNodes nodes;
    private ChaosProxy store;
    private final Ledger ledger = new Ledger(SEED);

    @Test
    void cluster_getsReplicasFromBackups_andGoesBackToAPointInTime(TestEnvironment environment, S3Servers servers)
            throws Exception {
        S3Server minio = servers.minio();
        try (ChaosProxy proxy = new ChaosProxy(minio.endpoint());
                Cluster made = new Cluster(environment, 17, List.of("far")).inBucket("far", minio, proxy.endpoint());
                PatroniNodes started = new PatroniNodes(made)) {
            cluster = made;
            store = proxy;
            nodes = started;
            begin();
            backupStartsAtAnotherPath();
            nodes.receive();
            nodes.start("db2");
            awaitRows("db2");
            assertThat(nodes.log("db2"))
                    .contains("replica has been created using tidemark")
                    .doesNotContain("cannot be asked");

            nodes.control("", "switchover", "--candidate", "db2", "--force");
            write("db2");
            nodes.awaitRole("db1", "replica");
            nodes.control("", "reinit", "prod", "db1", "--force");
            nodes.await(
                    "db1",
                    "db1 is made anew",
                    () -> nodes.log("db1").contains("replica has been created using tidemark"));
            awaitRows("db1");
            assertThat(nodes.log("db1")).contains("only pages that differ are written");
            if (Effort.scaled(0, 100) > 0) {
                Duration withStore = loseTheLeader(Duration.ZERO);
                Duration without = loseTheLeader(Duration.ofHours(1));
                System.out.println("a failover took " + withStore.toMillis() + " ms with the store, and "
                        + without.toMillis() + " ms without it");
            }
            goBack();
            if (Effort.scaled(0, 100) > 0) {
                loseAllNodes();
            }
        }
    }

    /** The backup is from the weeks in which another tool archived too, and in which a login was still open. */
    @ParameterizedTest
    @ValueSource(strings = {"--in-place", "--delta"})
    void restoreOverANode_keepsTodaysRulesAndArchiving(String how, TestEnvironment environment) throws Exception {
        try (Cluster made = Cluster.of(environment);
                PatroniNodes started = new PatroniNodes(made)) {
            cluster = made;
            nodes = started;
            Path tool = cluster.newFile("pgbackrest", new byte[0]);
            cluster.initRepositories();
            nodes.start(
                    "db1",
                    "postgresql: {parameters: {archive_command: \"sh %s && %s\"}}"
                            .formatted(tool, cluster.product().archiveCommand()));
            fill();
            nodes.reload(
                    "db1",
                    "postgresql: {pg_hba: ['host all intern all reject', 'local all,replication all trust',"
                            + " 'host all,replication all samenet scram-sha-256']}");
            try (Connection session = nodes.connect("db1")) {
                Cluster.await(session, TODAYS, "Patroni has written today's configuration");
            }
            Files.delete(tool);
            nodes.stop("db1");
            removeCluster();

            List<String> words = new ArrayList<>(List.of("restore", how, "--start", "--to=" + nodes.data("db1")));
            words.addAll(how.equals("--delta") ? List.of("--same-cluster") : List.of());
            words.add("--pg-bin=" + nodes.programs());
            words.add("--set=cluster.prod.connection=" + nodes.connection("db1"));
            assertThat(cluster.run(words.get(0), words.stream().skip(1).toArray(String[]::new))
                            .output())
                    .contains("archiving   works");
            try (Connection session = nodes.connect("db1")) {
                assertThat(Cluster.text(session, TODAYS)).isEqualTo("t");
            }
            stopWithoutPatroni("db1");
            nodes.start("db1");
            write("db1");
        }
    }

    private void begin() throws IOException, SQLException {
        cluster.initRepositories();
        nodes.start("db1");
        fill();
    }

    private void fill() throws IOException, SQLException {
        nodes.awaitRole("db1", "primary");
        if (cluster.isEncrypted()) {
            encrypt();
        }
        try (Connection session = nodes.connect("db1")) {
            ledger.create(session);
        }
        write("db1");
        cluster.run(
                "backup",
                "--checkpoint",
                "fast",
                "--set",
                "cluster.prod.connection=" + nodes.connection("db1"),
                "--set",
                "cluster.prod.data-directory=" + nodes.data("db1"));
        write("db1");
    }

    private void encrypt() throws SQLException {
        cluster.newDirectory("ring");
        try (Connection session = nodes.connect("db1")) {
            Cluster.execute(session, "CREATE EXTENSION pg_tde");
            Cluster.execute(session, "SELECT pg_tde_add_global_key_provider_file('ring', '" + cluster.keyRing() + "')");
            PgTde.rotate(session, "first", "ring");
            Cluster.execute(session, "ALTER DATABASE postgres SET " + PgTde.ENFORCE + " = on");
            nodes.control(
                    "",
                    "edit-config",
                    "--force",
                    "-s",
                    "postgresql.parameters.default_table_access_method=tde_heap",
                    "-p",
                    "pg_tde.wal_encrypt=on");
            Cluster.await(
                    session,
                    "SELECT pending_restart FROM pg_settings WHERE name = 'pg_tde.wal_encrypt'",
                    "Patroni has written the setting");
        }
        nodes.control("", "restart", "prod", "--force");
        nodes.awaitRole("db1", "primary");
    }

    private void write(String leader) throws SQLException {
        nodes.awaitRole(leader, "primary");
        try (Connection session = nodes.connect(leader)) {
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session))
                    .isEqualTo(ledger.stateAfter(ledger.states().size()));
            ledger.write(session, 5);
            if (cluster.isEncrypted()) {
                assertThat(
                                Cluster.text(
                                        session,
                                        "SELECT current_setting('pg_tde.wal_encrypt') = 'on' AND pg_tde_is_encrypted('journal')"))
                        .isEqualTo("t");
            }
        }
    }

    private void awaitRows(String replica) throws SQLException {
        nodes.awaitRole(replica, "replica");
        try (Connection session = nodes.connect(replica)) {
            Cluster.await(
                    session,
                    "SELECT pg_last_wal_replay_lsn() >= '" + ledger.last().flushed() + "'",
                    replica + " has the last commit");
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            if (cluster.isEncrypted()) {
                assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt"))
                        .as("on " + replica)
                        .isEqualTo("on");
            }
        }
    }

    private void backupStartsAtAnotherPath() throws SQLException {
        Path copy = cluster.newDirectory("copy");
        int port = ChildServer.freePort();
        try {
            cluster.run(
                    "restore",
                    "--to",
                    copy.toString(),
                    "--immediate",
                    "--start",
                    "--port",
                    Integer.toString(port),
                    "--pg-bin",
                    nodes.programs().toString());
            try (Connection session = DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
                assertThat(Cluster.text(
                                session, "SELECT current_setting('hba_file') || ' ' || current_setting('ident_file')"))
                        .isEqualTo(copy + "/pg_hba.conf " + copy + "/pg_ident.conf");
            }
        } finally {
            cluster.destroy(cluster.serverOn("copy"));
        }
    }

    /** The old leader rejoins, and gets the lead back. Returns how long it took until the other node had committed. */
    private Duration loseTheLeader(Duration delayOfStore) throws IOException, SQLException {
        store.delay(delayOfStore);
        nodes.kill("db2");
        long killed = System.nanoTime();
        write("db1");
        Duration failover = Duration.ofNanos(System.nanoTime() - killed);
        store.delay(Duration.ZERO);
        nodes.start("db2");
        awaitRows("db2");
        nodes.control("", "switchover", "--candidate", "db2", "--force");
        write("db2");
        awaitRows("db1");
        return failover;
    }

    private void removeCluster() {
        nodes.control("prod\\nYes I am aware\\n", "remove", "prod");
    }

    private void goBack() throws IOException, SQLException {
        String time = ledger.last().time();
        try (Connection session = nodes.connect("db2")) {
            Cluster.execute(session, "DELETE FROM journal");
        }
        nodes.stop("db1");
        nodes.stop("db2");
        removeCluster();
        Programs.Outcome unsafe = cluster.product()
                .run("restore", "--in-place", "--to", nodes.data("db2").toString(), "--time", time);
        assertThat(unsafe.exit()).as(unsafe.said()).isEqualTo(8);
        assertThat(unsafe.errors()).contains("Patroni", "--start");
        if (Effort.scaled(0, 100) > 0) {
            goBackByHand(time);
            return;
        }
        bootstrap("time: \"" + time + "\"");
    }

    private void goBackByHand(String time) throws IOException, SQLException {
        cluster.run(
                "restore",
                "--in-place",
                "--to",
                nodes.data("db2").toString(),
                "--time",
                time,
                "--start",
                "--pg-bin",
                nodes.programs().toString());
        stopWithoutPatroni("db2");
        ScratchDirectory.delete(nodes.data("db1"));
        nodes.start("db2");
        write("db2");
        nodes.start("db1");
        awaitRows("db1");
    }

    private void stopWithoutPatroni(String node) {
        List<String> stop = List.of(
                nodes.programs().resolve("pg_ctl").toString(),
                "stop",
                "-D",
                nodes.data(node).toString());
        assertThat(cluster.programs()
                        .run(stop, Path.of("/"), Duration.ofMinutes(2))
                        .exit())
                .isZero();
    }

    private void loseAllNodes() throws IOException, SQLException {
        try (Connection session = nodes.connect("db2")) {
            // The last commits are in no archived segment.
            ledger.write(session, 3);
            WalReceiver.awaitStored(session);
        }
        nodes.kill("db1");
        nodes.kill("db2");
        nodes.control("prod\\nYes I am aware\\ndb2\\n", "remove", "prod");
        bootstrap("");
    }

    private void bootstrap(String target) throws IOException, SQLException {
        ScratchDirectory.delete(nodes.data("db1"));
        ScratchDirectory.delete(nodes.data("db2"));
        nodes.start("db1", nodes.recovery(target));
        write("db1");
        nodes.start("db2");
        awaitRows("db2");
    }
}
