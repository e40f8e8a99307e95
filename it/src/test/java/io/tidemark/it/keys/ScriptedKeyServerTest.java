package io.tidemark.it.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cluster's only key for daily use is at a scripted KMIP server. {@code init} makes it there. Archiving and restoring must
 * work with nothing else, wait while the server is down, and a restore must also work with the recovery key alone.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ScriptedKeyServerTest {
    private static final long SEED = 17_013;
    private static final String KEY = "tidemark-prod";

    private final Cluster cluster;
    private final ScriptedKms kms = new ScriptedKms(Dialect.COSMIAN);
    private final Ledger ledger = new Ledger(SEED);
    private ScriptedKmipServer server;
    private PostgresServer postgres;

    ScriptedKeyServerTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void make(@TempDir Path shared) throws IOException {
        System.out.println("seed " + SEED);
        Pki pki = Pki.in(shared);
        server = ScriptedKmipServer.start(pki, ServerTls.good(), kms);
        for (String file : new String[] {"client-alice.crt", "client-alice.key", "ca.crt"}) {
            cluster.newFile(file, Files.readAllBytes(pki.file(file)));
        }
        String recovery = cluster.directory().resolve("safe/recovery.key").toString();
        cluster.withKeys(keys("get"));
        cluster.run("keys", "recovery-key", "--out", recovery);
    }

    /**
     * The word "kmip" is quoted so that the launcher does not find it in the configuration. Then the program must ask for the
     * libraries for key servers itself.
     */
    private String keys(String how) {
        return """
                keys:
                  provider:
                    kms:
                      "kmip":
                        hosts: [ "localhost:%d" ]
                        certificate: %2$s/client-alice.crt
                        key: %2$s/client-alice.key
                        trust: %2$s/ca.crt
                        request-timeout: 5s
                        deadline: 10s
                  recipients:
                    - { provider: kms, key: %3$s, how: %4$s }
                    - { recovery: %2$s/safe/recovery.key.pub }
                """.formatted(server.port(), cluster.directory(), KEY, how);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
        server.close();
    }

    @Test
    @Order(1)
    void init_createsAndActivatesTheKey_onlyOnce() {
        cluster.initRepositories("--create-keys");
        cluster.run("init", "--create-keys");

        assertThat(kms.named(KEY))
                .singleElement()
                .satisfies(id -> assertThat(kms.state(id)).isEqualTo(State.ACTIVE));
        assertThat(cluster.run("keys", "status").said())
                .contains("kmip key \"" + KEY + "\"")
                .contains(kms.named(KEY).get(0));
        assertThat(cluster.product().run("check", "--verbose").said()).contains("key \"" + KEY + "\"");
    }

    @Test
    @Order(2)
    void archivingAndRestoring_needOnlyTheKeyServer() throws Exception {
        postgres = cluster.newServerWith(ledger);

        assertThat(cluster.recovered("by-the-server", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(3)
    void keyThatMustStayAtTheServer_isUsedThere() throws Exception {
        cluster.withKeys(keys("encrypt"));
        cluster.run("keys", "rotate");
        assertThat(cluster.product().run("check", "--verbose").said()).contains("encrypts and decrypts at its server");
        try (Connection session = postgres.connect()) {
            ledger.write(session, 20);
            Cluster.archiveEverything(session);
        }

        kms.keepInside(kms.named(KEY).get(0));

        assertThat(cluster.recovered("inside", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(4)
    void destroyedKey_theRecoveryKeyAloneOpensTheRepository() throws Exception {
        cluster.destroy(postgres);
        kms.put(kms.named(KEY).get(0), State.DESTROYED);
        assertThat(cluster.product().run("info").exit()).isEqualTo(5);

        cluster.withKeys("keys: { recovery-key: %s/safe/recovery.key }%n".formatted(cluster.directory()));

        assertThat(cluster.recovered("by-the-recovery-key", "--latest"))
                .isEqualTo(ledger.last().state());
    }
}
