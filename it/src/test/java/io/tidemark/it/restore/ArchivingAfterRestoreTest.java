package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Production that has lost its directory gets the {@code archive_command} of its backup, so {@code restore --start} fails unless that still archives. */
@ExtendWith(TestEnvironment.Provided.class)
final class ArchivingAfterRestoreTest {
    private static final String SLOTS = "logical replication slots";

    @Test
    void backupFromTheTimeBesideAnotherTool_isSaidNotToArchive_onceThatToolIsGone(TestEnvironment environment)
            throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            Path tool = cluster.newFile("pgbackrest", new byte[0]);
            PostgresServer server = backedUp(cluster, "sh " + tool + " %p && ");

            assertThat(started(0, cluster, server))
                    .containsPattern("(?m)^archiving +works: 00000002.history is in repository \"local\"")
                    .doesNotContain("WARNING", SLOTS);
            server.stop();

            Files.delete(tool);
            ScratchDirectory.delete(server.dataDirectory());
            removeRenamed(cluster);
            assertThat(started(7, cluster, server))
                    .containsPattern("(?m)^WARNING +the server does not archive.*archive_command fails")
                    .contains("tidemark check", SLOTS);
            assertThat(server.isRunning()).isTrue();
        }
    }

    @Test
    void commandThatSucceedsWithoutTidemark_andArchiveModeOff_areNoProof(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            Path elsewhere = cluster.directory().resolve("elsewhere");
            PostgresServer server = backedUp(cluster, "test -e " + elsewhere + " || ");
            Files.createFile(elsewhere);

            assertThat(started(7, cluster, server, "--json"))
                    .contains("\"archiving\":{\"state\":\"fails\"", "is not in repository");
            server.stop();

            ScratchDirectory.delete(server.dataDirectory());
            Files.delete(elsewhere);
            assertThat(cluster.run("restore", "--in-place").said()).containsPattern("archives.*tidemark check");
            server.start();
            try (Connection session = server.connect()) {
                Cluster.awaitPromotion(session);
                Cluster.execute(session, "ALTER SYSTEM SET archive_mode = off");
                cluster.backup(server);
            }
            server.stop();
            assertThat(started(7, cluster, server)).containsPattern("(?m)^WARNING .*archive_mode is off");
        }
    }

    private static void removeRenamed(Cluster cluster) throws IOException {
        try (DirectoryStream<Path> renamed = Files.newDirectoryStream(cluster.directory(), "data.old-*")) {
            for (Path one : renamed) {
                ScratchDirectory.delete(one);
            }
        }
    }

    /** @param before what {@code archive_command} has before Tidemark */
    private static PostgresServer backedUp(Cluster cluster, String before) throws SQLException {
        cluster.giveDirectory();
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(
                Map.of("archive_command", before + cluster.product().archiveCommand(), "listen_addresses", "127.0.0.1"),
                "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE orders AS SELECT 1 AS id");
            cluster.backup(server);
        }
        server.stop();
        return server;
    }

    private static String started(int exit, Cluster cluster, PostgresServer server, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(List.of("--in-place", "--start", "--port", Integer.toString(server.choosePort())));
        words.addAll(List.of("--set", "cluster.prod.connection=" + cluster.connection(server)));
        words.add("--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"));
        Programs.Outcome restore = cluster.product().run("restore", words.toArray(String[]::new));
        assertThat(restore.exit()).as(restore.said()).isEqualTo(exit);
        return restore.said();
    }
}
