package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.ClusterCommands;
import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MeddlingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** With pg_tde, a backup reads its catalogs back while its expiry already lists the repository. The expiry must know of the damage that this finds. */
@ExtendWith(TestEnvironment.Provided.class)
final class DamagedCatalogsTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(108);

    DamagedCatalogsTest(TestEnvironment environment) {
        cluster = Cluster.encrypted(environment);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void backupWhoseCatalogsAreDamaged_doesNotReplaceTheOneBefore(@TempDir Path memory) throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        String intact = Cluster.label(cluster.backup(server, "--full"));
        Ledger.Commit last;
        try (Connection session = server.connect()) {
            last = ledger.write(session, 3);
        }
        Path root = cluster.repository("local").resolve("prod");
        ClusterCommands commands = new ClusterCommands(cluster, server, memory, Duration.ofMinutes(5));
        ObjectStore store = new MeddlingStore(commands.openStore(), "/manifest", () -> damagePacks(root, intact));

        InProcessCommand.Answer backup = commands.run(
                store,
                "backup",
                "--full",
                "--set=cluster.prod.retention.keep-last=1",
                "--set=cluster.prod.retention.grace=0s");

        assertThat(backup.said()).contains("TM-DAM-001");
        assertThat(cluster.recovered("copy", "--backup", intact)).isEqualTo(last.state());
    }

    private static void damagePacks(Path root, String spared) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path pack : files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains("/pack/"))
                    .filter(file -> !file.toString().contains(spared))
                    .toList()) {
                for (long offset = 4096; offset < Files.size(pack); offset += 4096) {
                    Damage.flipByte(pack, offset);
                }
            }
        }
    }
}
