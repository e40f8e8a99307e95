package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.ConcurrentLoad;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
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
 * A standby that gets its WAL only from the archive. It asks again and again, and an exit code above 125 would shut it down. So
 * if archive-get is in doubt for longer than its patience, it returns 1 and logs an error. It must not do so during a
 * promotion, because PostgreSQL would then take the archive for complete.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StandbyTest {
    private static final long SEED = 17_008;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private PostgresServer primary;
    private PostgresServer standby;

    StandbyTest(TestEnvironment environment) {
        cluster = Cluster.ofNewest(environment);
        primary = cluster.serverOn("data");
        standby = cluster.serverOn("standby");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        primary = cluster.newServer(Map.of(), "--wal-segsize=1");
        primary.start();
        try (Connection session = primary.connect()) {
            ledger.create(session);
            ledger.write(session, 30);
        }
        cluster.backup(primary);
        try (Connection session = primary.connect()) {
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
        standby = cluster.restore(
                "standby", "--latest", "--set", "cluster.prod.connection=" + cluster.connection(primary));
        Cluster.makeStandby(standby);
        standby.configure(Map.of("wal_retrieve_retry_interval", "200ms"));
        standby.start();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void standby_followsTheArchive() throws Exception {
        advance();

        assertThat(standbyCatchesUp()).isEqualTo(ledger.last().state());
    }

    @Test
    @Order(2)
    void standby_whoseRepositoryDisappears_staysUp_andCatchesUpLater() throws Exception {
        Path repository = cluster.repository("local");
        Path aside = repository.resolveSibling("aside");
        Files.move(repository, aside);
        try (Connection session = standby.connect()) {
            long polls = failedPolls();
            for (int fifths = 0; failedPolls() < polls + 2; fifths++) {
                assertThat(fifths)
                        .as("fifths of a second until two polls have failed")
                        .isLessThan(600);
                Cluster.text(session, "SELECT pg_sleep(0.2)");
            }
            assertThat(Cluster.text(session, "SELECT pg_is_in_recovery()")).isEqualTo("t");
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        } finally {
            Files.move(aside, repository);
        }
        advance();

        assertThat(standbyCatchesUp()).isEqualTo(ledger.last().state());
    }

    /** The primary archives the backup's WAL, and must switch segments for that. Here it has enough load to do so. */
    @Test
    @Order(3)
    void backup_ofTheStandby_canBeRestoredWithoutTheStandby() throws Exception {
        String backup;
        try (ConcurrentLoad load = ConcurrentLoad.on(primary, ledger, SEED)) {
            backup = Cluster.label(cluster.backup(standby));
        }
        advance();
        assertThat(cluster.run("info", backup).output()).contains("standby, node ");

        assertThat(cluster.recovered(cluster.restore("restored", "--backup", backup, "--latest")))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(4)
    void archiveGet_inDoubtAtTheLastStepOfAPromotion_stopsNoServer() throws Exception {
        Product product = cluster.product().in(standby.dataDirectory());
        Path repository = cluster.repository("local");
        Path aside = repository.resolveSibling("aside");
        Path signal = standby.dataDirectory().resolve("standby.signal");
        Files.move(repository, aside);
        try {
            Programs.Outcome polled =
                    product.run("archive-get", "0000000100000000000000FF", "pg_wal/RECOVERYXLOG-test");
            assertThat(polled.exit()).as(polled.said()).isEqualTo(1);
            assertThat(polled.errors()).isNotBlank();

            // The server itself must not ask meanwhile. Killed, it leaves its files as they are.
            Cluster.kill(standby);
            Files.delete(signal);
            Programs.Outcome asked = product.run("archive-get", "00000001.history", "pg_wal/RECOVERYXLOG-test");
            assertThat(asked.exit()).as(asked.said()).isEqualTo(1);
            assertThat(signal).doesNotExist();
            cluster.newFile("standby/standby.signal", new byte[0]);
        } finally {
            Files.move(aside, repository);
        }
    }

    /** This test must run last, because it promotes the standby. */
    @Test
    @Order(5)
    void backupOfAStandbyThatIsPromoted_failsWithoutAManifest() throws Exception {
        // the test before has killed the standby
        standby.stopAtOnce();
        standby.start();
        Programs.Running backup = cluster.startBackup(standby, "--max-rate", "512KiB");
        try (Connection session = standby.connect()) {
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_progress_basebackup WHERE phase LIKE 'streaming%'",
                    "the backup streams");
            Cluster.promote(session);
        }

        Programs.Outcome outcome = backup.outcome(Duration.ofMinutes(2));

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(7);
        assertThat(outcome.errors()).contains("promoted");
    }

    private void advance() throws Exception {
        try (Connection session = primary.connect()) {
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
    }

    private Ledger.State standbyCatchesUp() throws Exception {
        String question =
                "SELECT count(*) = %d FROM journal".formatted(ledger.last().number());
        try (Connection session = standby.connect()) {
            Cluster.await(session, question, "the standby has the primary's last commit");
            return Ledger.read(session);
        }
    }

    /** Counts failed requests: the server's log has a line of Tidemark for each. */
    private long failedPolls() throws IOException {
        try (Stream<String> lines = Files.lines(cluster.directory().resolve("log/standby.log"))) {
            return lines.filter(line -> line.contains("TM-ARC-015")).count();
        }
    }
}
