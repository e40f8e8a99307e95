package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A server runs pg_tde, with encrypted tables and encrypted WAL. Its keys are rotated, and it is restored under its own keys
 * and under others.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PgTdeServerTest {
    private static final long SEED = 17_014;
    /** Matches each line of the ledger's journal. */
    private static final Pattern PLAIN = Pattern.compile("transaction [0-9]+ of [0-9]");

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(SEED);
    private Cluster cluster;
    private PostgresServer server;
    private Ledger.Commit beforeRotation;

    PgTdeServerTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster = Cluster.encrypted(environment);
        Path other = cluster.newDirectory("other").resolve("keyring.per");
        cluster.withKeys("""
                keys:
                  provider:
                    box: { file: %s/box.key }
                    other: { file: %s }
                  recipients:
                    - { provider: box }
                """.formatted(cluster.directory(), other));
        cluster.initRepositories();
        server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "SELECT pg_tde_add_global_key_provider_file('other', '" + other + "')");
            Cluster.execute(session, "SELECT pg_tde_create_key_using_global_key_provider('clone', 'other')");
            ledger.create(session);
            ledger.write(session, 100);
        }
    }

    @AfterAll
    void cleanUp() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void backup_opensItsRelations_andArchivingItsWal() throws Exception {
        JsonObject report = JsonParser.parseString(
                        cluster.backup(server, "--json").output())
                .getAsJsonObject();
        JsonObject encryption = report.getAsJsonObject("encryption");
        assertThat(encryption.get("openedRelations").getAsInt())
                .as(report.toString())
                .isGreaterThanOrEqualTo(5);
        assertThat(encryption.get("asFoundFiles").getAsInt()).isZero();
        assertThat(report.get("badBlocks").getAsInt()).isZero();

        try (Connection session = server.connect()) {
            beforeRotation = ledger.write(session, 50);
            Cluster.archiveEverything(session);
            PgTde.rotate(session, "second", "ring");
            ledger.write(session, 50);
        }
        server.stop();
        server.start();
        try (Connection session = server.connect()) {
            ledger.write(session, 50);
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.irregularSegments()).isEmpty();
    }

    @Test
    @Order(2)
    void check_findsNoProblem() {
        Programs.Outcome check = cluster.product()
                .run("check", "--verbose", "--set", "cluster.prod.connection=" + cluster.connection(server));

        assertThat(check.exit()).as(check.said()).isIn(0, 1);
        assertThat(check.said()).contains("0 FAIL", "WAL is encrypted:");
    }

    @Test
    @Order(3)
    void restore_underItsOwnKeys_isCompleteAndEncrypted() throws Exception {
        assertCameBack(cluster.restore("same", "--latest", "--action", "promote"), ledger.last());
    }

    @Test
    @Order(4)
    void restore_toATimeBeforeTheRotation() throws Exception {
        assertCameBack(
                cluster.restore("earlier", "--lsn", beforeRotation.flushed(), "--action", "promote"), beforeRotation);
    }

    /** The standby has its own WAL keys, so its segments differ from the primary's on disk. */
    @Test
    @Order(5)
    void archivingStandby_storesTheSameContent() throws Exception {
        PostgresServer standby = cluster.restore("standby", "--latest", "--same-cluster");
        standby.configure(Map.of("archive_mode", "always"));
        Cluster.makeStandby(
                standby, "archive_mode = 'always'", "primary_conninfo = '" + cluster.connection(server) + "'");
        standby.start();
        try (Connection primary = server.connect();
                Connection replica = standby.connect()) {
            Cluster.await(replica, "SELECT count(*) = 1 FROM pg_stat_wal_receiver", "the standby streams");
            ledger.write(primary, 50);
            Cluster.archiveEverything(primary);
            String last = Cluster.text(primary, "SELECT last_archived_wal FROM pg_stat_archiver");
            Cluster.await(
                    replica,
                    "SELECT last_archived_wal >= '%s' COLLATE \"C\" FROM pg_stat_archiver".formatted(last),
                    "the standby has archived " + last);
            assertThat(Cluster.text(replica, "SELECT failed_count FROM pg_stat_archiver"))
                    .isEqualTo("0");
        } finally {
            cluster.destroy(standby);
        }
        assertThat(cluster.irregularSegments()).isEmpty();
    }

    @Test
    @Order(6)
    void restore_underAnotherPrincipalKey_needsNoOldKey() throws Exception {
        server.stop();
        Files.move(cluster.directory().resolve("ring"), cluster.directory().resolve("lost"));

        assertCameBack(
                cluster.restore("clone", "--latest", "--action", "promote", "--principal-key", "other:clone"),
                ledger.last());
    }

    private void assertCameBack(PostgresServer restored, Ledger.Commit last) throws Exception {
        restored.start();
        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session)).isEqualTo(last.state());
            IntegrityCheck.check(session);
            assertThat(Cluster.text(session, "SELECT pg_tde_is_encrypted('journal')"))
                    .isEqualTo("t");
            assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt")).isEqualTo("on");
            Cluster.execute(
                    session,
                    "INSERT INTO journal SELECT 10000 + i, 'transaction 1 of 1' FROM generate_series(1, 999) i");
            Cluster.execute(session, "CHECKPOINT");
        }
        restored.stop();
        assertThat(PlaintextSearch.in(restored.dataDirectory(), PLAIN)).isEmpty();
        cluster.destroy(restored);
    }
}
