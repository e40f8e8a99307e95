package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** With a bucket, the command that starts a daemon lets it do the work. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class FirstCallTest {
    @Test
    void daemonThatWasStopped_isStartedAgainByTheNextCall_andRecoveryGetsAllRows(
            TestEnvironment environment, S3Servers buckets) throws SQLException {
        Ledger ledger = new Ledger(73);
        try (Cluster cluster = Cluster.of(environment)
                .withOwnProcesses()
                .inBucket("local", buckets.s3proxy().http())) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
            server.start();
            try (Connection session = server.connect()) {
                ledger.create(session);
                cluster.backup(server);
                Cluster.archiveEverything(session);
                stopDaemon(cluster, server);

                ledger.write(session, 1);
                Cluster.archiveEverything(session);
                Cluster.await(server, () -> listens(cluster), "another daemon listens");
            }
            stopDaemon(cluster, server);

            assertThat(cluster.recovered("restored")).isEqualTo(ledger.last().state());
            assertThat(cluster.run("daemon", "status").said()).containsPattern("calls +[1-9][0-9]* done");
        }
    }

    @Test
    void restoreThatStartsItsServer_asksTheDaemonWhileItWritesTheFiles(TestEnvironment environment)
            throws SQLException {
        try (Cluster cluster = Cluster.of(environment).withOwnProcesses()) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServerWith(new Ledger(94));
            try (Connection session = server.connect()) {
                Cluster.archiveEverything(session);
            }
            stopDaemon(cluster, server);

            // At this rate the files take longer than the test.
            Programs.Running restore = cluster.startRestore(
                    "copy",
                    "--start",
                    "--port",
                    Integer.toString(ChildServer.freePort()),
                    "--pg-bin",
                    cluster.postgres(17).resolve("bin").toString(),
                    "--set",
                    "limits.download=64KiB");
            Pattern called = Pattern.compile("calls +[1-9][0-9]* done");
            Cluster.await(
                    server,
                    () -> !restore.process().isAlive()
                            || listens(cluster)
                                    && called.matcher(cluster.run("daemon", "status")
                                                    .said())
                                            .find(),
                    "the daemon was asked");

            assertThat(restore.process().isAlive())
                    .as(() -> restore.outcome(Duration.ofMinutes(1)).said())
                    .isTrue();
            assertThat(cluster.directory().resolve("copy/postmaster.pid")).doesNotExist();
            cluster.killProcesses(List.of("restore"));
        }
    }

    private static void stopDaemon(Cluster cluster, PostgresServer server) {
        Cluster.await(server, () -> listens(cluster), "a daemon listens");
        assertThat(cluster.run("daemon", "stop").exit()).isZero();
    }

    private static boolean listens(Cluster cluster) {
        return Files.exists(cluster.directory().resolve("state/daemon.socket"));
    }
}
