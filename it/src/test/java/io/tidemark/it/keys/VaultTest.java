package io.tidemark.it.keys;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.KeyRingEntry;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster's only key is in a real HashiCorp Vault. {@code init} makes it there with the policy that the documentation
 * recommends. Archiving and restoring must work with nothing else, and wait while the store is sealed. Another test keeps
 * pg_tde's principal keys in Vault, in pg_tde's format.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VaultTest {
    private static final long SEED = 17_014;
    private static final String KEY = "tidemark-prod";
    private static final int KEYS = 5;
    private static final int DOUBT = 205;

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private Vault vault;
    private PostgresServer postgres;

    VaultTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void start() throws IOException {
        System.out.println("seed " + SEED);
        vault = Vault.startedIn(environment.scratch().readable(environment.nextName()));
        cluster.newFile("authority.pem", Files.readAllBytes(vault.authority()));
        cluster.withKeys("""
                keys:
                  provider:
                    store: { vault: { address: "%1$s", token-file: %2$s/token, trust: %2$s/authority.pem } }
                  recipients:
                    - { provider: store, key: %3$s }
                """.formatted(vault.address(), cluster.directory(), KEY));
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
        if (vault != null) {
            vault.close();
        }
    }

    private void useToken(String token) throws IOException {
        Files.deleteIfExists(cluster.directory().resolve("token"));
        cluster.newFile("token", (token + "\n").getBytes(US_ASCII));
    }

    @Test
    @Order(1)
    void init_createsTheKey_ifThePolicyAllowsIt() throws IOException {
        useToken(vault.token("reader", "\"read\""));
        Programs.Outcome refused = cluster.product().run("init", "--create-keys", "--without-recovery-key");
        assertThat(refused.exit()).as(refused.said()).isEqualTo(KEYS);
        assertThat(refused.errors()).contains("permission denied", KEY);

        useToken(vault.token("maker", "\"create\", \"read\""));
        cluster.initRepositories("--create-keys", "--without-recovery-key");

        assertThat(Base64.getDecoder().decode(vault.administer("", "kv", "get", "-mount=secret", "-field=key", KEY)))
                .hasSize(32);
        assertThat(cluster.run("keys", "status").said()).contains("vault", KEY);

        // The policy does not allow a second version of the key, and need not.
        cluster.initRepositories("--create-keys", "--without-recovery-key");
    }

    @Test
    @Order(2)
    void storeOfVersionOne_canBeRead_butInitCreatesNoKeyThere() throws IOException {
        vault.administer("", "secrets", "enable", "-path=old", "-version=1", "kv");
        useToken(vault.token("old", "old", "\"create\", \"read\", \"update\", \"list\""));
        String mount = "keys.provider.store.vault.mount=old";

        Programs.Outcome refused =
                cluster.product().run("init", "--create-keys", "--without-recovery-key", "--set", mount);

        assertThat(refused.exit()).as(refused.said()).isEqualTo(KEYS);
        assertThat(refused.errors()).contains("version 1", KEY, "nothing was written");
        vault.administer("", "kv", "put", "-mount=old", "other", "key=1");
        assertThat(vault.administer("", "kv", "list", "-mount=old", "-format=json"))
                .doesNotContain("data", KEY);

        vault.administer(
                "",
                "kv",
                "put",
                "-mount=old",
                KEY,
                "key=" + vault.administer("", "kv", "get", "-mount=secret", "-field=key", KEY));
        assertThat(cluster.run("keys", "status", "--set", mount).said()).contains(KEY);
        useToken(vault.token("maker", "\"create\", \"read\""));
    }

    @Test
    @Order(3)
    void check_warnsThatTheTokenExpires() {
        String said = cluster.product().run("check", "--verbose").said();

        assertThat(said).contains("key \"" + KEY + "\"").containsPattern("(?i)token[^\n]* (5[0-9]|60) min");
    }

    @Test
    @Order(4)
    void readOnlyToken_isEnough_toArchiveAndRestore() throws Exception {
        useToken(vault.token("reader", "\"read\""));
        postgres = cluster.newServerWith(ledger);

        assertThat(cluster.recovered("copy", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(5)
    void sealedVault_makesArchivingAndRecoveryWait_untilItIsUnsealed() throws Exception {
        Path there = cluster.directory().resolve("segment");
        try (Connection session = postgres.connect()) {
            String archived = Cluster.text(session, "SELECT last_archived_wal FROM pg_stat_archiver");
            vault.restart();
            // A daemon that still has the key would continue to archive.
            cluster.killDaemons();
            ledger.write(session, 20);
            Cluster.text(session, "SELECT pg_switch_wal()");
            Cluster.await(session, "SELECT failed_count > 0 FROM pg_stat_archiver", "archiving fails");

            String waiting = Cluster.text(session, "SELECT last_failed_wal FROM pg_stat_archiver");
            Programs.Outcome push =
                    cluster.product().run("archive-push", cluster.directory() + "/data/pg_wal/" + waiting);
            assertThat(push.exit()).as(push.said()).isEqualTo(KEYS);
            assertThat(push.errors()).contains("Vault is sealed", "vault operator unseal");
            Programs.Outcome get = cluster.product().run("archive-get", archived, there.toString());
            assertThat(get.exit()).as(get.said()).isEqualTo(DOUBT);
            assertThat(there).doesNotExist();

            vault.unseal();
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.recovered("after-the-seal", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(7)
    void keyThatVaultWillDelete_isAWarningOfInitCheckAndStatus_withinThirtyDays() throws IOException {
        String key = "key=" + vault.administer("", "kv", "get", "-mount=secret", "-field=key", KEY);
        vault.administer("", "kv", "metadata", "put", "-mount=secret", "-delete-version-after=2400h", KEY);
        vault.administer("", "kv", "put", "-mount=secret", KEY, key);
        assertThat(cluster.run("keys", "status").said()).containsPattern("ends +20\\S+ .*" + KEY);
        assertThat(cluster.product().run("check").said()).doesNotContain("will delete");

        vault.administer("", "kv", "metadata", "put", "-mount=secret", "-delete-version-after=48h", KEY);
        vault.administer("", "kv", "put", "-mount=secret", KEY, key);

        assertThat(List.of(
                        cluster.product().run("check").said(),
                        cluster.product().run("init", "--without-recovery-key").said(),
                        cluster.product().run("keys", "status").said()))
                .allSatisfy(said -> assertThat(said).contains(KEY, "will delete", "delete-version-after=0"));
        assertThat(cluster.product().run("keys", "status", "--json").output()).contains("\"keyEnds\":[{");
    }

    @Test
    @Order(6)
    void principalKeysInPgTdesFormat_decryptItsFiles() {
        TdeSet set = TdeSet.bundled("basic");
        cluster.newDirectory("pg_tde");
        set.names("pg_tde").forEach(name -> cluster.newFile("pg_tde/" + name, set.keyFile(name)));
        try (KeyRing ring = set.keyRing()) {
            for (KeyRingEntry entry : ring.entries()) {
                String key = Base64.getEncoder().encodeToString(entry.key().copy(KeyAccess.insecure()));
                vault.administer("{\"key\":\"" + key + "\"}", "kv", "put", "-mount=secret", entry.name(), "-");
            }
        }

        String said = cluster.run("tde", "keys", cluster.directory() + "/pg_tde", "--key-provider", "lab=store")
                .said();

        assertThat(said).contains("basic-default-2", "basic-server-2").containsPattern("00000001:0/C02000 +encrypted");
    }
}
