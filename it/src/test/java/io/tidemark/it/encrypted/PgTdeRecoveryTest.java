package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores on a live server with pg_tde, after something has happened to its encryption or its keys since the backup. */
@ExtendWith(TestEnvironment.Provided.class)
final class PgTdeRecoveryTest {
    private final TestEnvironment environment;

    PgTdeRecoveryTest(TestEnvironment environment) {
        this.environment = environment;
    }

    private static void assertDone(Programs.Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.said()).isZero();
    }

    @Test
    void backupFromBeforePgTde_comesBackEncrypted_alsoOverTheCrashedOrigin() throws Exception {
        try (LiveCluster live = new LiveCluster(environment)) {
            live.cluster.backup(live.server);
            live.withKeys().withEncryptedWal().insert(100);
            live.rotate("second", "ring");
            live.archive();
            live.breakArchiving();
            live.insert(500);
            live.server.stopAtOnce();

            live.requireRestored(live.cluster.restore("copy"), 100);
            live.requireRestored(live.cluster.restore("rekeyed", "--principal-key", LiveCluster.OTHER_KEY), 100);
            assertDone(live.replace("--delta"));
            live.requireRestored(live.server, 600);
        }
    }

    @Test
    void libraryThatWasLoadedAfterTheBackup_isLoadedForTheReplay() throws Exception {
        try (LiveCluster live = new LiveCluster(environment)) {
            live.cluster.backup(live.server);
            live.restartWith("shared_preload_libraries", "pg_tde");
            live.sql("CREATE TABLE plain AS SELECT 1");
            live.archive();

            PostgresServer copy = live.cluster.restore("copy");
            copy.start();
            try (Connection session = copy.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Cluster.text(session, "SELECT count(*) FROM plain")).isEqualTo("1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--in-place", "--delta"})
    void commitsThatOnlyTheCrashedClusterHas_areReplayedAndArchived(String how) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.insert(100);
            live.cluster.backup(live.server);
            live.breakArchiving();
            live.insert(5000);
            live.rotate("second", "ring");
            live.server.stopAtOnce();
            // The server goes on under a new WAL key in the middle of a segment.
            live.server.start();
            live.insert(500);
            live.server.stopAtOnce();

            live.cluster.hideKeyRing();
            Programs.Outcome withoutKey = live.replace(how, "--principal-key", LiveCluster.OTHER_KEY);
            assertThat(withoutKey.exit()).as(withoutKey.said()).isEqualTo(8);
            live.cluster.showKeyRing();
            assertDone(live.replace(how));
            LiveCluster.requireNoPlaintext(live.cluster.directory());
            live.requireRestored(live.server, 5600);

            // The restore has kept today's archive_command, which fails.
            live.sql("ALTER SYSTEM RESET archive_command");
            live.sql("SELECT pg_reload_conf()");
            live.archive();
            live.requireRestored(live.cluster.restore("copy"), 5600);
            assertThat(live.cluster.irregularSegments()).isEmpty();
        }
    }

    @Test
    void encryptionThatWasSwitchedOnAfterTheBackup_staysOn() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys()) {
            live.restartWith(PgTde.ENFORCE, "off");
            live.cluster.backup(live.server);
            live.server.configure(Map.of("pg_tde.cipher", "aes_256", "pg_tde.enforce_encryption", "on"));
            live.withEncryptedWal().insert(100);
            live.server.stop();

            assertDone(live.replace("--in-place"));

            live.requireRestored(live.server, 100);
            try (Connection session = live.server.connect()) {
                assertThat(Cluster.text(session, "SHOW pg_tde.cipher")).isEqualTo("aes_256");
                assertThat(Cluster.text(session, "SHOW pg_tde.enforce_encryption"))
                        .isEqualTo("on");
            }
        }
    }

    @Test
    void walThatWasArchivedWithoutItsKey_isSeenByBackupAndBefore() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.cluster.backup(live.server);
            live.insert(10);
            live.sql("DROP TABLE t");
            live.createTable();
            live.archive();
            live.cluster.hideKeyRing();
            String since = Instant.now().toString();
            live.insert(5000);
            live.sql("DROP TABLE t");
            live.archive();
            assertThat(live.cluster.irregularSegments()).isNotEmpty();

            Programs.Outcome away = live.cluster
                    .product()
                    .run(
                            "restore",
                            "--to",
                            live.cluster.newDirectory("copy").toString(),
                            "--before",
                            "drop table t",
                            "--since",
                            since,
                            "--dry-run",
                            "--principal-key",
                            LiveCluster.OTHER_KEY);
            // The repository has the key of this WAL from the time before the outage.
            assertDone(away);
            live.cluster.backup(live.server, "--set", "backup.archive-timeout=20s");
            live.cluster.showKeyRing();

            live.requireRestored(
                    live.cluster.restore("copy", "--before", "drop table t", "--since", since, "--yes"), 5000);
        }
    }

    @Test
    void rotationAfterARestoreUnderAnotherKey_isReplayedByAnOrdinaryRestore() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.insert(100);
            live.cluster.backup(live.server);
            live.server.stop();
            assertDone(live.replace("--in-place", "--principal-key", LiveCluster.OTHER_KEY));
            live.requireRestored(live.server, 100);
            live.rotate("third", "other");
            live.insert(50);
            live.archive();

            live.requireRestored(live.cluster.restore("copy"), 150);
        }
    }

    @Test
    void backupReport_countsTheUsersTables_andADamagedProviderIsAFault() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys()) {
            live.sql(PgTde.UNENFORCED
                    + "CREATE TABLE plain (id int PRIMARY KEY, content text); INSERT INTO plain VALUES (1, '')");
            live.sql("VACUUM FULL pg_class, pg_proc, pg_description");

            assertThat(live.cluster.backup(live.server).output()).contains("not encrypted 1 table on the server");

            live.server.stop();
            Path providers = live.server.dataDirectory().resolve("pg_tde/1664_providers");
            byte[] content = Files.readAllBytes(providers);
            content[132] = '?';
            Files.write(providers, content);
            Programs.Outcome backup = live.cluster
                    .product()
                    .run(
                            "backup",
                            "--from-directory",
                            live.server.dataDirectory().toString());
            assertThat(backup.exit()).as(backup.said()).isEqualTo(4);
        }
    }
}
