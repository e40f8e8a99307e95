package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Uses {@code tidemark tde archive-decrypt} and {@code restore-encrypt} with {@code cp}, on a server that runs pg_tde. */
@ExtendWith(TestEnvironment.Provided.class)
final class PgTdeWrappersTest {
    private static final long SEED = 17_016;

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(SEED);

    PgTdeWrappersTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void wrappedCommands_archivePlainWal_fromWhichACopyIsRestored() throws Exception {
        System.out.println("seed " + SEED);
        try (Cluster cluster = Cluster.encrypted(environment)) {
            Path archive = cluster.newDirectory("archive");
            String tidemark = cluster.product().launcher() + " tde ";
            PostgresServer server = cluster.newServer(
                    Map.of("archive_command", tidemark + "archive-decrypt %f %p \"cp %%p " + archive + "/%%f\""));
            server.start();
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 40);
            }
            server.stop();
            PostgresServer copy = cluster.serverOn("copy");
            Programs.Outcome copied = environment
                    .programs()
                    .run(
                            List.of(
                                    "cp",
                                    "-aT",
                                    server.dataDirectory().toString(),
                                    cluster.newDirectory("copy").toString()),
                            Path.of("/"),
                            Duration.ofMinutes(1));
            assertThat(copied.exit()).as(copied.said()).isZero();
            server.start();
            try (Connection session = server.connect()) {
                ledger.write(session, 40);
                Cluster.archiveEverything(session);
                assertThat(Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver"))
                        .isEqualTo("0");
            }
            cluster.destroy(server);
            try (Stream<Path> segments = Files.list(archive)) {
                assertThat(segments)
                        .isNotEmpty()
                        .allSatisfy(segment -> assertThat(Files.readAllBytes(segment))
                                .as("its first page begins as a plain one does")
                                .startsWith(cluster.major() == 17 ? 0x16 : 0x18, 0xD1));
            }

            Files.createFile(copy.dataDirectory().resolve("recovery.signal"));
            copy.configure(Map.of(
                    "archive_mode",
                    "off",
                    "restore_command",
                    tidemark + "restore-encrypt %f %p \"cp " + archive + "/%%f %%p\""));
            assertThat(cluster.recovered(copy)).isEqualTo(ledger.last().state());
        }
    }
}
