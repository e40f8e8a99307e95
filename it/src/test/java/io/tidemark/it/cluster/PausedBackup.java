package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A backup over the connection, which a test can stop while the server sends a large file. */
public final class PausedBackup implements AutoCloseable {
    /** The server needs two seconds for a file of this size, so that the test sees it open. */
    public static final int LARGE_BYTES = 16 << 20;

    private final PostgresServer server;
    private final Programs.Running backup;
    private final String sender;

    public PausedBackup(Cluster cluster, PostgresServer server) throws SQLException {
        this(server, cluster.startBackup(server, "--read=connection", "--max-rate=8MiB"));
    }

    /** @param backup any program that takes a base backup at that rate */
    public PausedBackup(PostgresServer server, Programs.Running backup) throws SQLException {
        this.server = server;
        this.backup = backup;
        try (Connection session = server.connect()) {
            Cluster.await(session, "SELECT count(*) = 1 FROM pg_stat_progress_basebackup", "the backup has begun");
            this.sender = Cluster.text(session, "SELECT pid FROM pg_stat_progress_basebackup");
        }
    }

    /** Returns the number of the server's process that sends the files. */
    public String sender() {
        return sender;
    }

    /** Returns when the server has the file open. */
    public void awaitSending(Path file) throws IOException {
        Path real = file.toRealPath();
        Cluster.await(server, () -> openFiles().contains(real), "the server sends " + file);
    }

    /** Does the same, and stops the sending process there. */
    public void pauseIn(Path file) throws IOException {
        awaitSending(file);
        assertThat(Mounts.succeeds("kill", "-STOP", sender)).isTrue();
    }

    private void resume() throws IOException {
        Mounts.succeeds("kill", "-CONT", sender);
    }

    private List<Path> openFiles() {
        List<Path> open = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", sender, "fd"))) {
            for (Path descriptor : descriptors.toList()) {
                open.add(Files.readSymbolicLink(descriptor));
            }
        } catch (IOException closedMeanwhile) {
            // The next look sees the other files.
        }
        return open;
    }

    /** Lets the backup run to its end. */
    public Programs.Outcome finish() throws IOException {
        resume();
        return backup.outcome(Duration.ofMinutes(3));
    }

    @Override
    public void close() throws IOException {
        if (backup.process().isAlive()) {
            resume();
            backup.killNow();
        }
    }
}
