package io.tidemark.it.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.KmsProcess;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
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

/**
 * The key of the cluster's repository is at a key server. While the server is down, archiving must wait, and recovery must not
 * end early; both must continue afterwards. If the server is lost, the recovery key must suffice for a restore.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class KeyServerScenario {
    private static final long SEED = 17_013;
    private static final String KEY = "tidemark-it";
    private static final int KEYS = 5;
    private static final int DOUBT = 205;

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(SEED);
    private KmsProcess kms;
    private Cluster cluster;
    private PostgresServer server;
    private String recovery;

    KeyServerScenario(TestEnvironment environment) {
        this.environment = environment;
    }

    /** @param directory an empty directory */
    abstract KmsProcess startedIn(Path directory);

    @BeforeAll
    final void load() throws Exception {
        System.out.println("seed " + SEED);
        kms = startedIn(environment.scratch().readable(environment.nextName()));
        cluster = Cluster.of(environment).withKeyAt(kms, "alice", KEY);
        recovery = cluster.directory().resolve("safe/recovery.key").toString();
        cluster.run("keys", "recovery-key", "--out", recovery);
        cluster.initRepositories("--create-keys", "--set", "keys.recipients.1.recovery=" + recovery + ".pub");
        server = cluster.newServerWith(ledger);
    }

    @AfterAll
    final void cleanUp() {
        if (cluster != null) {
            cluster.close();
        }
        if (kms != null) {
            kms.close();
        }
    }

    @Test
    @Order(1)
    final void keyset_isOpenedByTheKeyThatInitMade() {
        assertThat(cluster.run("keys", "status").said()).contains("kms", KEY);
        assertThat(cluster.run("kmip", "query").said()).contains("127.0.0.1:" + kms.port(), "1.4", "alice");
        assertThat(cluster.run("kmip", "get", "--name", KEY).said()).contains(KEY, "check value");
    }

    @Test
    @Order(2)
    final void killedServer_makesArchivingAndRecoveryWait_untilItIsBack() throws Exception {
        Product here = cluster.product().in(server.dataDirectory());
        Path destination = server.dataDirectory().resolve("pg_wal/RECOVERYXLOG");
        String archived = cluster.lastSegment("local").getFileName().toString();
        try (Connection session = server.connect()) {
            int failed = Integer.parseInt(Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver"));
            kms.kill();
            // A daemon that still has the key would continue to archive.
            cluster.killDaemons();
            ledger.write(session, 20);
            String waiting = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
            Cluster.await(
                    session,
                    "SELECT failed_count > %d FROM pg_stat_archiver".formatted(failed),
                    "archive_command fails without the key server");

            Programs.Outcome push = here.run("archive-push", "pg_wal/" + waiting);
            assertThat(push.exit()).as(push.said()).isEqualTo(KEYS);
            assertThat(push.errors()).contains("127.0.0.1:" + kms.port(), "it is not lost");
            for (String asked : new String[] {archived, waiting, "0000000100000000000000FF", "00000002.history"}) {
                Programs.Outcome get = here.run("archive-get", asked, "pg_wal/RECOVERYXLOG");
                assertThat(get.exit()).as(asked + ": " + get.said()).isEqualTo(DOUBT);
                assertThat(destination).doesNotExist();
            }
            assertThat(cluster.lastSegment("local")).hasFileName(archived);
            assertThat(cluster.product().run("info").exit()).isEqualTo(KEYS);

            kms.start();
            ledger.write(session, 20);
            Cluster.archiveEverything(session);
        }
        assertThat(here.run("archive-get", archived, "pg_wal/RECOVERYXLOG").exit())
                .isZero();
        assertThat(here.run("archive-get", "0000000100000000000000FF", "pg_wal/RECOVERYXLOG")
                        .exit())
                .isEqualTo(1);
        Files.delete(destination);
        // This command fails if there are two keys of that name.
        cluster.run("kmip", "get", "--name", KEY);
    }

    @Test
    @Order(3)
    final void newMachine_withConfigurationAndCertificate_restoresTheCluster() throws Exception {
        Path data = cluster.newDirectory("elsewhere");

        Product elsewhere = machine("elsewhere", cluster.keys());
        Programs.Outcome restored =
                elsewhere.run("restore", "--to", data.toString(), "--latest", "--action", "promote");

        assertThat(restored.exit()).as(restored.said()).isZero();
        assertThat(cluster.recovered(cluster.serverOn("elsewhere")))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(4)
    final void otherClient_cannotOpenTheRepository() throws Exception {
        cluster.newFile("bob.crt", kms, "client-bob.crt");
        cluster.newFile("bob.key", kms, "client-bob.key");
        Product bob =
                machine("bobs", cluster.keys().replace("client.crt", "bob.crt").replace("client.key", "bob.key"));

        Programs.Outcome refused =
                bob.run("restore", "--to", cluster.newDirectory("bobs").toString(), "--latest");

        assertThat(refused.exit()).as(refused.said()).isEqualTo(KEYS);
        assertThat(refused.errors()).contains(KEY);
    }

    @Test
    @Order(5)
    final void lostServer_theRecoveryKeyAloneRestoresTheCluster() throws Exception {
        kms.kill();
        Path data = cluster.newDirectory("recovered");
        Programs.Outcome refused =
                machine("without", cluster.keys()).run("restore", "--to", data.toString(), "--latest");
        assertThat(refused.exit()).as(refused.said()).isEqualTo(KEYS);
        assertThat(data).isEmptyDirectory();

        Product safe = machine("safe", "keys:\n  recovery-key: %s\n".formatted(recovery));
        Programs.Outcome restored = safe.run("restore", "--to", data.toString(), "--latest", "--action", "promote");

        assertThat(restored.exit()).as(restored.said()).isZero();
        assertThat(cluster.recovered(cluster.serverOn("recovered")))
                .isEqualTo(ledger.last().state());
    }

    /** Returns Tidemark for a new machine, which has only the repository, the root and these keys. */
    private Product machine(String what, String keys) {
        return cluster.productWith(
                what + ".yaml",
                "cluster:\n  prod: { root: %s }\nrepository:\n  local: { directory: %s }\n%s  memory: %s\narchive-get: { patience: 2s }\n"
                        .formatted(
                                cluster.root(),
                                cluster.repository("local"),
                                keys,
                                cluster.newDirectory("memory-of-" + what)));
    }
}
