package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Finding out whether a data directory on this machine belongs to the server. Nodes of one cluster have the same system
 * identifier, but different keys.
 */
final class OnlineServerTest {
    private static final long STARTED = ServedCluster.SERVER_STARTED.getEpochSecond();

    private FakeCluster cluster;
    private OnlineServer server;
    private Process postmaster;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        cluster = FakeCluster.at(scratch.resolve("data"), BackupBench.SEED);
        cluster.control(6);
        Files.createDirectory(cluster.path("pg_tde"));
        server = new ServedCluster(cluster).server();
        // The process ends with this one, because it reads from our pipe.
        postmaster =
                new ProcessBuilder("cat").directory(cluster.root().toFile()).start();
    }

    @AfterEach
    void close() {
        postmaster.destroyForcibly();
    }

    @Test
    void isAt_theDirectoryOnWhichTheServerRuns() throws IOException {
        pidFile(STARTED, 5432);

        assertThat(server.isAt(cluster.root())).isTrue();
    }

    @Test
    void isAt_whereTheServerNeededATimeToStart_isStillTrue() throws IOException {
        pidFile(STARTED - 2, 5432);

        assertThat(server.isAt(cluster.root())).isTrue();
    }

    @Test
    void isAt_theDirectoryOfACrashedPrimary_isFalse() throws Exception {
        assertThat(server.isAt(cluster.root())).as("no postmaster.pid").isFalse();

        pidFile(STARTED, 5432);
        postmaster.destroyForcibly().waitFor();

        assertThat(server.isAt(cluster.root())).as("its process is gone").isFalse();
    }

    @Test
    void isAt_theDirectoryOfAnotherNodeThatRuns_isFalse() throws IOException {
        pidFile(STARTED - 3600, 5432);
        assertThat(server.isAt(cluster.root())).as("started before").isFalse();

        pidFile(STARTED + 1, 5432);
        assertThat(server.isAt(cluster.root())).as("started after").isFalse();

        pidFile(STARTED, 5433);
        assertThat(server.isAt(cluster.root())).as("another port").isFalse();
    }

    @Test
    void isAt_whereTheFileIsNotWhole_isFalse() throws IOException {
        cluster.write("postmaster.pid", (postmaster.pid() + "\n").getBytes(StandardCharsets.US_ASCII));

        assertThat(server.isAt(cluster.root())).isFalse();
    }

    private void pidFile(long started, int port) throws IOException {
        String text = postmaster.pid() + "\n" + cluster.root() + "\n" + started + "\n" + port
                + "\n/var/run/postgresql\n*\n  1234567         3\nready   \n";
        cluster.write("postmaster.pid", text.getBytes(StandardCharsets.US_ASCII));
    }
}
