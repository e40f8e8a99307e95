package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The disk of a repository is full. No incomplete object may become visible, and everything that was refused must be accepted
 * when there is space again.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class FullDiskTest {
    private final TestEnvironment environment;

    FullDiskTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void fullRepository_refusesSegmentAndBackup_andAcceptsThemLater()
            throws IOException, InterruptedException, SQLException {
        try (Cluster cluster = Cluster.of(environment)) {
            Path disk = Mounts.disk(cluster.repository("local"), 512 << 10);
            try {
                refusedThenTaken(cluster, disk);
            } finally {
                assertThat(Mounts.succeeds("umount", disk.toString())).isTrue();
            }
        }
    }

    private static void refusedThenTaken(Cluster cluster, Path disk)
            throws IOException, InterruptedException, SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("archive_command", "false"));
        server.start();
        String segment = fill(server);
        server.stop();
        Product product = cluster.product().in(server.dataDirectory());
        String data = server.dataDirectory().toString();

        Programs.Outcome push = product.run("archive-push", "pg_wal/" + segment);
        Programs.Outcome backup = product.run("backup", "--from-directory", data);

        assertThat(push.exit()).as(push.said()).isEqualTo(6);
        assertThat(backup.exit()).as(backup.said()).isEqualTo(6);
        assertThat(filesIn(disk))
                .noneMatch(name -> name.equals(segment) || name.equals("manifest"))
                .noneMatch(name -> name.matches("[0-9a-f]{32}"));

        Mounts.resize(disk, 256 << 20);

        Programs.Outcome pushed = product.run("archive-push", "pg_wal/" + segment);
        Programs.Outcome fetched = product.run("archive-get", segment, "pg_wal/RECOVERYXLOG");
        assertThat(pushed.exit()).as(pushed.said()).isZero();
        assertThat(fetched.exit()).as(fetched.said()).isZero();
        Files.delete(server.dataDirectory().resolve("pg_wal/RECOVERYXLOG"));
        cluster.backup();
        assertThat(filesIn(disk)).contains(segment, "manifest");
        toldOfAFullWalDirectory(cluster, product, segment);
    }

    private static void toldOfAFullWalDirectory(Cluster cluster, Product product, String segment)
            throws IOException, InterruptedException {
        Path small = Mounts.disk(cluster.newDirectory("small"), 512 << 10);
        try {
            Programs.Outcome full = product.run(
                    "archive-get", segment, small.resolve("RECOVERYXLOG").toString());

            assertThat(full.exit()).as(full.said()).isEqualTo(205);
            assertThat(full.errors())
                    .contains("cannot write " + small, "no space left on device", "HINT: ")
                    .doesNotContain("bug");
            assertThat(filesIn(small)).isEmpty();
        } finally {
            assertThat(Mounts.succeeds("umount", small.toString())).isTrue();
        }
    }

    private static String fill(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE bulk AS SELECT gen_random_uuid() FROM generate_series(1, 50000)");
            return Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
        }
    }

    private static List<String> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }
}
