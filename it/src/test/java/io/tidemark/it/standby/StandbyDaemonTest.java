package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.sql.Connection;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A standby and recoveries get their WAL through a daemon, which fetches ahead. Whatever is killed, the standby must never
 * promote itself, and must have every commit in the end.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StandbyDaemonTest {
    private static final long SEED = 22_003;
    private static final int KILLS = Effort.scaled(8, 200);

    private final Random random = new Random(SEED);
    private final Cluster cluster;
    private final Ledger first = new Ledger(SEED);
    private Ledger ledger = first;
    private PostgresServer primary;
    private PostgresServer standby;

    StandbyDaemonTest(TestEnvironment environment) {
        cluster = Cluster.ofNewest(environment);
        primary = cluster.serverOn("data");
        standby = cluster.serverOn("standby");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED + ", " + KILLS + " kills");
        cluster.initRepositories();
        startDaemon();
        primary = cluster.newServer(Map.of(), "--wal-segsize=1");
        primary.start();
        try (Connection session = primary.connect()) {
            first.create(session);
            first.write(session, 30);
        }
        cluster.backup(primary);
        standby = cluster.restore("standby", "--latest");
        Cluster.makeStandby(standby, "recovery_target_timeline = 'latest'");
        standby.configure(Map.of("wal_retrieve_retry_interval", "100ms"));
        standby.start();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void standby_whoseDaemonIsKilledAtRandomMoments_isNeverPromotedAndCatchesUp() throws Exception {
        for (int i = 0; i < KILLS; i++) {
            advance(2 + random.nextInt(5));
            try (Connection session = standby.connect()) {
                Cluster.text(session, "SELECT pg_sleep(" + random.nextDouble() + ")");
                assertThat(cluster.killDaemons()).isPositive();
                startDaemon();
                assertThat(Cluster.text(session, "SELECT pg_is_in_recovery()")).isEqualTo("t");
            }
        }
        advance(1);

        assertThat(standbyCatchesUp()).isEqualTo(ledger.last().state());
    }

    /** The primary is lost, and a restored copy replaces it on a new timeline. The standby must follow to that timeline. */
    @Test
    @Order(2)
    void standby_followsANewTimeline_throughTheDaemon() throws Exception {
        primary.stop();
        Files.move(primary.dataDirectory(), cluster.directory().resolve("lost"));
        primary = cluster.restore("data", "--same-cluster", "--latest");
        primary.start();
        try (Connection session = primary.connect()) {
            Cluster.awaitPromotion(session);
            ledger = first.branchAt(first.last().number(), SEED + 1);
            ledger.adopt(session);
        }
        advance(6);

        assertThat(standbyCatchesUp()).isEqualTo(ledger.last().state());
        standby.stop();
        primary.stop();
    }

    @Test
    @Order(3)
    void recovery_toPointsBeforeAndAfterTheSwitch_getsItsWalFromTheDaemonOnly() throws Exception {
        Cluster.await(primary, () -> cluster.killDaemons() == 0, "no daemon runs");
        startDaemon();
        Cluster.await(primary, () -> status().get("running").getAsBoolean(), "the daemon answers");
        Ledger.Commit before = first.commit(first.last().number() - 3);
        Ledger.Commit behind = ledger.commit(ledger.last().number() - 3);

        assertThat(cluster.recovered("before", "--lsn", before.flushed(), "--exclusive", "--timeline", "1"))
                .isEqualTo(before.state());
        assertThat(cluster.recovered("behind", "--lsn", behind.flushed(), "--exclusive"))
                .isEqualTo(behind.state());

        JsonObject calls = status().getAsJsonObject("calls");
        assertThat(calls.get("done").getAsInt()).as(calls.toString()).isGreaterThan(20);
        assertThat(calls.get("failed").getAsInt()).as(calls.toString()).isZero();
        assertThat(calls.get("declined").getAsInt()).as(calls.toString()).isZero();
    }

    /** Starts a daemon, as systemd would. Until it listens, the commands do their work themselves. */
    private void startDaemon() {
        cluster.start("daemon", "--set", "daemon.metrics=off");
    }

    private JsonObject status() {
        return JsonParser.parseString(cluster.run("daemon", "status", "--json").output())
                .getAsJsonObject();
    }

    private void advance(int segments) throws Exception {
        try (Connection session = primary.connect()) {
            for (int i = 0; i < segments; i++) {
                ledger.write(session, 1 + random.nextInt(8));
                Cluster.text(session, "SELECT pg_switch_wal()");
            }
            Cluster.archiveEverything(session);
        }
    }

    private Ledger.State standbyCatchesUp() throws Exception {
        String question =
                "SELECT count(*) = %d FROM journal".formatted(ledger.last().number());
        try (Connection session = standby.connect()) {
            Cluster.await(session, question, "the standby has the primary's last commit");
            assertThat(Cluster.text(session, "SELECT pg_is_in_recovery()")).isEqualTo("t");
            return Ledger.read(session);
        }
    }
}
