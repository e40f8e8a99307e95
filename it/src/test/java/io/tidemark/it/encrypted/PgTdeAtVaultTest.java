package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.keys.Vault;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** pg_tde keeps its principal keys in a real Vault, and Tidemark learns that from pg_tde's files alone. */
@ExtendWith(TestEnvironment.Provided.class)
final class PgTdeAtVaultTest {
    @Test
    void cluster_isSetUp_andRestoredAcrossARotation(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment);
                Vault vault = Vault.startedIn(environment.scratch().readable(environment.nextName()))) {
            Cluster cluster = live.cluster;
            live.server.configure(Map.of("archive_command", ""));
            live.restartWith("shared_preload_libraries", "pg_tde");
            live.sql("CREATE EXTENSION pg_tde");
            String token = vault.token("pg", "secret", "\"create\", \"read\", \"list\"");
            live.sql("SELECT pg_tde_add_global_key_provider_vault_v2('vault', '%s', 'secret', '%s', '%s')"
                    .formatted(
                            vault.address(),
                            cluster.newFile("token", token.getBytes(StandardCharsets.UTF_8)),
                            cluster.newFile("ca.crt", Files.readAllBytes(vault.authority()))));
            // The path of this key depends on whether pg_tde escapes names.
            live.rotate("prod%41#1", "vault");
            live.withEncryptedWal().createTable();
            live.insert(100);
            Product product = live.asSuperuser()
                    .withConfiguration(cluster.newDirectory("etc").resolve("tidemark.yaml"));
            Path repository = cluster.newDirectory("backups");

            must(product.run(
                    "setup",
                    "--yes",
                    "--data-directory=" + live.server.dataDirectory(),
                    "--repository=" + repository,
                    "--recovery-key=" + cluster.newDirectory("paper"),
                    "--set=keys.memory=" + cluster.directory().resolve("state")));
            live.rotate("team/prod-2", "vault");
            live.insert(100);
            live.archive();

            // No service runs the schedule that setup has written, which is all that fails.
            assertThat(product.run("check", "--verbose").said())
                    .containsPattern("FAIL +schedule")
                    .contains(" 1 FAIL")
                    .contains("WAL is encrypted:", "\"team/prod-2\" of vault")
                    .doesNotContain("[wal-still-encrypted]", "[untested-version]");
            live.server.stop();
            String copy = "--to=" + cluster.newDirectory("copy");
            vault.restart();
            Programs.Outcome sealed = product.run("restore", copy);
            assertThat(sealed.exit()).as(sealed.said()).isEqualTo(5);
            vault.unseal();
            must(product.run("restore", copy));
            live.requireRestored(cluster.serverOn("copy"), 200);
            LiveCluster.requireNoPlaintext(repository);
        }
    }

    private static String must(Programs.Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.said();
    }
}
