package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A backup's second intent says that it has ended. Without it, other nodes cannot begin a backup for minutes. */
@ExtendWith(TestEnvironment.Provided.class)
final class InterruptedBackupTest {
    private static final List<String> REPOSITORIES = List.of("first", "second");

    @Test
    void backupThatGetsSigterm_tellsEveryRepositoryThatItHasEnded(TestEnvironment environment) throws Exception {
        try (Cluster cluster = new Cluster(environment, 17, REPOSITORIES)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            Programs.Running backup = cluster.startBackup(server, "--max-rate", "256KiB");
            try (Connection session = server.connect()) {
                Cluster.await(
                        session,
                        "SELECT count(*) > 0 FROM pg_stat_progress_basebackup WHERE backup_streamed > 0",
                        "the server sends its files");
            }

            assertThat(backup.process().toHandle().destroy()).isTrue();

            assertThat(backup.outcome(Duration.ofMinutes(1)).errors()).contains("interrupted");
            for (String repository : REPOSITORIES) {
                assertThat(intents(cluster.repository(repository)))
                        .as(repository)
                        .containsExactlyInAnyOrder("00000001", "00000002");
            }
        }
    }

    private static List<String> intents(Path repository) throws IOException {
        try (Stream<Path> all = Files.walk(repository)) {
            return all.filter(file -> file.getParent().endsWith("intent"))
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }
}
