package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two servers change roles: in planned switchovers, after which the old primary is the standby, and after crashes of the
 * primary, after which a restored copy is the standby. One server has {@code archive_mode = on}, the other one {@code always}.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SwitchoverTest {
    private static final long SEED = 17_021;

    private final Cluster cluster;
    private Ledger ledger = new Ledger(SEED);
    private PostgresServer primary;
    private PostgresServer standby;

    SwitchoverTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        primary = cluster.serverOn("data");
        standby = cluster.serverOn("second");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        primary = cluster.newServer(Map.of("wal_retrieve_retry_interval", "100ms"), "--wal-segsize=1");
        primary.start();
        try (Connection session = primary.connect()) {
            ledger.create(session);
            ledger.write(session, 20);
        }
        cluster.backup(primary);
        standby = newStandby("second");
        standby.configure(Map.of("archive_mode", "always"));
        standby.start();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void switchoverAndBack_fiveTimes_eachServerArchivesEverything() throws Exception {
        for (int i = 0; i < 5; i++) {
            awaitStreaming();
            primary.stop();
            promoteStandby();
            PostgresServer old = primary;
            primary = standby;
            follow(old);
            old.start();
            standby = old;
            archivesToItsEnd();
        }

        assertThat(cluster.recovered("switched", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(2)
    void primaryKilledThreeTimes_noCommitOfTheNewPrimaryIsMissing() throws Exception {
        cluster.backup(primary);
        for (int i = 0; i < 3; i++) {
            awaitStreaming();
            try (Connection session = primary.connect()) {
                ledger.write(session, 5);
            }
            Signals.send(
                    "KILL",
                    Long.parseLong(Files.readAllLines(primary.dataDirectory().resolve("postmaster.pid"))
                            .get(0)));
            promoteStandby();
            primary = standby;
            try (Connection session = primary.connect()) {
                int kept = Ledger.read(session).journalLines();
                ledger = ledger.branchAt(kept, SEED + i);
                ledger.adopt(session);
            }
            archivesToItsEnd();
            standby = newStandby("copy" + i);
            standby.start();
        }

        assertThat(cluster.recovered("failed-over", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    private void awaitStreaming() throws Exception {
        try (Connection session = primary.connect()) {
            Cluster.await(
                    session, "SELECT count(*) = 1 FROM pg_stat_replication WHERE state = 'streaming'", "it streams");
        }
    }

    private void promoteStandby() throws Exception {
        try (Connection session = standby.connect()) {
            Cluster.promote(session);
            Cluster.awaitPromotion(session);
        }
    }

    /**
     * Waits until both servers have archived everything. At a checkpoint PostgreSQL looks for segments that it can remove, and
     * also offers those that were never archived.
     */
    private void archivesToItsEnd() throws Exception {
        try (Connection session = primary.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
            Cluster.execute(session, "CHECKPOINT");
        }
        Cluster.await(primary, () -> hasArchivedAll(primary), "the primary has archived all");
        Cluster.await(standby, () -> !standby.isRunning() || hasArchivedAll(standby), "the standby has archived all");
    }

    private static boolean hasArchivedAll(PostgresServer server) {
        try (Stream<Path> files = Files.list(server.dataDirectory().resolve("pg_wal/archive_status"))) {
            return files.noneMatch(file -> file.toString().endsWith(".ready"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a standby that was restored from the repository, but is not started. */
    private PostgresServer newStandby(String data) throws IOException {
        PostgresServer restored = cluster.restore(data, "--same-cluster", "--latest");
        Files.delete(restored.dataDirectory().resolve("recovery.signal"));
        follow(restored);
        return restored;
    }

    private void follow(PostgresServer next) throws IOException {
        Path data = next.dataDirectory();
        Files.writeString(data.resolve("standby.signal"), "");
        Files.write(
                data.resolve("postgresql.auto.conf"),
                List.of(
                        "primary_conninfo = '" + cluster.connection(primary) + "'",
                        "recovery_target_timeline = 'latest'"),
                StandardOpenOption.APPEND);
    }
}
