package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What administrators and their machines do to the files of a stopped server. */
public final class Mishaps {

    private Mishaps() {}

    /** Deletes all segments in {@code pg_wal}, and runs {@code pg_resetwal -f}. The WAL begins anew after the segment of the last checkpoint. */
    public static void resetWal(Cluster cluster, PostgresServer server) throws IOException {
        Path data = server.dataDirectory();
        try (Stream<Path> files = Files.list(data.resolve("pg_wal"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("[0-9A-F]{24}.*")) {
                    Files.delete(file);
                }
            }
        }
        Files.deleteIfExists(data.resolve("postmaster.pid"));
        Path program = cluster.isEncrypted()
                ? cluster.postgres(cluster.major()).resolve("bin/pg_tde_resetwal")
                : PostgresClients.installation(cluster.major()).resolve("bin/pg_resetwal");
        Programs.Outcome reset = cluster.programs()
                .run(
                        List.of(program.toString(), "-f", "-D", data.toString()),
                        cluster.directory(),
                        Duration.ofMinutes(1));
        assertThat(reset.succeeded()).as(reset.said()).isTrue();
    }

    /** Copies each directory to one beside it, whose name ends with a suffix. */
    public static void snapshot(List<Path> directories, String suffix) throws IOException {
        for (Path directory : directories) {
            assertThat(Mounts.succeeds("cp", "-a", directory.toString(), directory + suffix))
                    .isTrue();
        }
    }

    /** Lets the directories and their snapshots change places. A repository cannot tell that from a second machine. */
    public static void swap(List<Path> directories, String suffix) throws IOException {
        for (Path directory : directories) {
            Path snapshot = Path.of(directory + suffix);
            Path aside = Files.move(directory, Path.of(snapshot + "-aside"));
            Files.move(snapshot, directory);
            Files.move(aside, snapshot);
        }
    }

    /** Ends the segment, and waits until {@code archive-push} has refused one. */
    public static void awaitRefusal(Connection session) throws SQLException {
        String before = Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver");
        Cluster.text(session, "SELECT pg_switch_wal()");
        Cluster.await(session, "SELECT failed_count > " + before + " FROM pg_stat_archiver", "a segment is refused");
    }

    /**
     * Uses up the transaction IDs of one segment of {@code pg_xact}, and freezes all databases, so that VACUUM removes that segment. The control file
     * learns of this only at the next checkpoint.
     */
    public static void truncateTransactionLog(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(
                    session,
                    "DO $$ BEGIN FOR i IN 1..1050000 LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; END $$");
            Cluster.execute(session, "ALTER DATABASE template0 ALLOW_CONNECTIONS true");
            Cluster.execute(session, "CHECKPOINT");
            for (String database : Cluster.texts(session, "SELECT datname FROM pg_database")) {
                try (Connection other = server.connect(database)) {
                    Cluster.execute(other, "VACUUM FREEZE");
                }
            }
            Cluster.execute(session, "ALTER DATABASE template0 ALLOW_CONNECTIONS false");
        }
    }

    /** Deletes all that is in a directory, as a reboot does with a RAM disk. */
    public static void empty(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path one : all.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(one);
            }
        }
    }
}
