package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A recovery pauses at its target while the daemon has written the next segments ahead. However it goes on, those files go away. */
@ExtendWith(TestEnvironment.Provided.class)
final class WriteAheadRecoveryTest {
    private static final String MARK = "a row that only the WAL has";
    private static final int AHEAD = 4;

    @Test
    void filesOfAPlainServer_areGoneAfterAStop_aKilledDaemon_andThePromotion(TestEnvironment environment)
            throws Exception {
        try (Cluster cluster = Cluster.ofNewest(environment).withoutPgTde()) {
            recover(cluster);
        }
    }

    @Test
    void withPgTde_filesAreEncrypted_andGoAwayToo(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.encrypted(environment)) {
            recover(cluster);
        }
    }

    private static void recover(Cluster cluster) throws Exception {
        cluster.initRepositories();
        Ledger.Commit target = archivedWithTarget(cluster);
        PostgresServer copy = cluster.restore("copy", "--lsn", target.flushed(), "--exclusive", "--action", "pause");
        // Otherwise the server reads all of these nearly empty segments before it replays the target.
        copy.configure(Map.of("recovery_prefetch", "off"));

        Programs.Running first = startDaemon(cluster, copy);
        startAndPause(copy);
        List<Path> plain = PlaintextSearch.in(copy.dataDirectory().resolve("pg_wal"), Pattern.compile(MARK));
        assertThat(plain).containsExactlyInAnyOrderElementsOf(cluster.isEncrypted() ? List.of() : aheadFiles(copy));
        cluster.run("daemon", "stop");
        assertThat(first.endsWithin(Duration.ofMinutes(1))).isTrue();
        assertThat(aheadFiles(copy)).isEmpty();
        copy.stop();

        startDaemon(cluster, copy);
        startAndPause(copy);
        assertThat(cluster.killDaemons()).isPositive();
        copy.stop();
        List<Path> left = aheadFiles(copy);
        assertThat(left)
                .as("after a clean stop, PostgreSQL itself does not remove them")
                .isNotEmpty();
        copy.start();
        assertThat(aheadFiles(copy)).doesNotContainAnyElementsOf(left);
        copy.stop();

        startDaemon(cluster, copy);
        startAndPause(copy);
        copy.stop();
        Cluster.await(copy, () -> aheadFiles(copy).isEmpty(), "the daemon has seen the stop");

        startAndPause(copy);
        try (Connection session = copy.connect()) {
            Cluster.text(session, "SELECT pg_wal_replay_resume()");
            Cluster.awaitPromotion(session);
            assertThat(aheadFiles(copy)).isEmpty();
            assertThat(Ledger.read(session)).isEqualTo(target.state());
            assertThat(Cluster.text(session, "SELECT count(*) FROM marked")).isEqualTo("0");
        }
    }

    /** Each segment after the target has a marked row. */
    private static Ledger.Commit archivedWithTarget(Cluster cluster) throws SQLException {
        Ledger ledger = new Ledger(124);
        PostgresServer primary = cluster.newServer(Map.of(), "--wal-segsize=1");
        primary.start();
        try (Connection session = primary.connect()) {
            ledger.create(session);
            Cluster.execute(session, "CREATE TABLE marked (words text)");
            cluster.backup(primary);
            for (int i = 0; i < 5; i++) {
                ledger.write(session, 3);
                Cluster.text(session, "SELECT pg_switch_wal()");
            }
            Ledger.Commit target = ledger.write(session, 3);
            ledger.write(session, 1);
            for (int i = 0; i < AHEAD + 2; i++) {
                Cluster.text(session, "SELECT pg_switch_wal()");
                Cluster.execute(session, "INSERT INTO marked VALUES ('" + MARK + "')");
            }
            Cluster.archiveEverything(session);
            return target;
        } finally {
            primary.stop();
        }
    }

    private static Programs.Running startDaemon(Cluster cluster, PostgresServer copy) {
        // A daemon in the background would answer until this one takes over, in the middle of the recovery.
        Cluster.await(copy, () -> cluster.killDaemons() == 0, "no daemon runs");
        Programs.Running daemon = cluster.start("daemon", "--set", "daemon.metrics=off");
        Cluster.await(
                copy,
                () -> JsonParser.parseString(
                                cluster.run("daemon", "status", "--json").output())
                        .getAsJsonObject()
                        .get("running")
                        .getAsBoolean(),
                "the daemon answers");
        return daemon;
    }

    private static void startAndPause(PostgresServer copy) throws SQLException {
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.await(
                    session, "SELECT pg_get_wal_replay_pause_state() = 'paused'", "recovery has reached its target");
        }
        Cluster.await(
                copy,
                () -> aheadFiles(copy).stream()
                                .filter(file -> !file.toString().endsWith(".part"))
                                .count()
                        == AHEAD,
                "the next segments are written ahead");
    }

    private static List<Path> aheadFiles(PostgresServer server) {
        try (Stream<Path> files = Files.list(server.dataDirectory().resolve("pg_wal"))) {
            return files.filter(file -> file.toFile().getName().startsWith("xlogtemp.tidemark-ahead-"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
