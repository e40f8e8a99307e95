package io.tidemark.it.encrypted;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.keys.Vault;
import io.tidemark.it.kmip.Cosmian;
import io.tidemark.it.kmip.KmsServer;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A live server starts under a principal key that the restore has created, at each kind of provider. */
@ExtendWith(TestEnvironment.Provided.class)
final class CreatedKeyTest {
    private final TestEnvironment environment;
    private final LiveCluster live;

    CreatedKeyTest(TestEnvironment environment) throws SQLException {
        this.environment = environment;
        live = new LiveCluster(environment).withKeys().withEncryptedWal();
    }

    @AfterEach
    void close() {
        live.close();
    }

    @Test
    void inAKeyRing_onlyOnce_thoughTheRestoreIsKilled() throws Exception {
        loseOrigin();
        Path ring = live.cluster.newDirectory("keys").resolve("keyring");
        String[] options = options(Stream.of("file=" + ring));
        Path marker = live.cluster.directory().resolve("copy/tidemark.restore");

        Programs.Running restore = live.cluster.startRestore("copy", options);
        Cluster.await(live.server, () -> Files.exists(marker), "the restore writes");
        restore.killNow();
        restore.process().waitFor();
        byte[] created = Files.readAllBytes(ring);

        assertThat(marker).exists();
        requireRestoredWith(options);
        assertThat(ring).hasSize(292).hasBinaryContent(created);
    }

    @Test
    void atPyKmip_forAes256() throws Exception {
        live.restartWith("pg_tde.cipher", "aes_256");
        try (PyKmip kms = PyKmip.startedIn(place())) {
            loseOrigin();
            requireRestoredWith(at(kms));
        }
    }

    @Test
    void atCosmian() throws Exception {
        try (Cosmian kms = Cosmian.startedIn(place())) {
            loseOrigin();
            requireRestoredWith(at(kms));
        }
    }

    @Test
    void inVault() throws Exception {
        try (Vault vault = Vault.startedIn(place())) {
            loseOrigin();
            Path token = live.cluster.newFile(
                    "token", vault.token("restore", "\"create\", \"read\"").getBytes(US_ASCII));
            Path trust = live.cluster.newFile("ca.crt", Files.readAllBytes(vault.authority()));
            requireRestoredWith(options(Stream.of(
                    "vault.address=" + vault.address(), "vault.token-file=" + token, "vault.trust=" + trust)));
        }
    }

    private Path place() {
        return environment.scratch().readable(environment.nextName());
    }

    private void loseOrigin() throws Exception {
        live.insert(100);
        live.cluster.backup(live.server);
        live.rotate("second", "ring");
        live.insert(50);
        live.archive();
        live.cluster.destroy(live.server);
        live.cluster.killDaemons();
        Files.delete(live.cluster.keyRing());
    }

    private String[] at(KmsServer kms) {
        return options(Stream.of(
                "kmip.hosts.0=" + kms.host() + ":" + kms.port(),
                "kmip.certificate=" + live.cluster.newFile("client.crt", kms, "client-alice.crt"),
                "kmip.key=" + live.cluster.newFile("client.key", kms, "client-alice.key"),
                "kmip.trust=" + live.cluster.newFile("ca.crt", kms, "ca.crt")));
    }

    private static String[] options(Stream<String> provider) {
        return Stream.concat(
                        Stream.of("--principal-key=new:fresh", "--create-principal-key"),
                        provider.map("--set=keys.provider.new."::concat))
                .toArray(String[]::new);
    }

    private void requireRestoredWith(String... options) throws Exception {
        PostgresServer copy = live.cluster.restore("copy", options);
        live.requireRestored(copy, 150);
        try (Connection session = copy.connect()) {
            Cluster.execute(session, "CREATE TABLE later USING tde_heap AS TABLE t; SELECT pg_tde_verify_key()");
            assertThat(Cluster.text(session, "SELECT key_name FROM pg_tde_server_key_info()"))
                    .isEqualTo("fresh");
        }
        // pg_tde warns if the length of a principal key does not fit its cipher.
        assertThat(live.cluster.directory().resolve("log/copy.log")).content().doesNotContain("WARNING");
    }
}
