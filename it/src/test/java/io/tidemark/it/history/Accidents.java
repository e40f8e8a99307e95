package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The steps in which something happens to production, or to what it needs. */
final class Accidents {
    private Accidents() {}

    static void crash(History history) throws SQLException, IOException {
        stopSomehow(history);
        history.restart();
    }

    /** Shuts production down, lets it crash, or kills it. */
    static void stopSomehow(History history) throws SQLException, IOException {
        Production production = history.production();
        int how = history.random().nextInt(4);
        if (how == 0) {
            history.note("shutdown");
            production.stop();
        } else if (how == 1) {
            history.note("kill -9");
            production.kill();
        } else {
            history.note("crash");
            production.crash();
        }
    }

    /** A server asks the archive when it is promoted, so the archive must answer. */
    static boolean mayPromote(History history) {
        return history.isHealthy() || history.production().outage() == Production.Outage.ARCHIVING;
    }

    /** Starts production as a standby and promotes it, so that it goes on with a new timeline. */
    static void promote(History history) throws SQLException, IOException {
        promote(history, "");
    }

    /** Does the same for a server whose WAL is refused. It must not replay the other branch. */
    static void promoteWithoutArchivedWal(History history) throws SQLException, IOException {
        promote(history, "echo %f | grep -q history && ");
    }

    /** @param condition what stands before Tidemark in {@code restore_command} */
    private static void promote(History history, String condition) throws SQLException, IOException {
        Production production = history.production();
        // The server asks the archive which timeline numbers are taken.
        Product product = production.cluster().product();
        Cluster.execute(
                production.session(),
                "ALTER SYSTEM SET restore_command = '%s%s archive-get --config %s %%f %%p'"
                        .formatted(condition, product.launcher(), product.configuration()));
        Cluster.execute(production.session(), "ALTER SYSTEM SET recovery_target_timeline = 'current'");
        production.crash();
        production.touch("standby.signal");
        production.server().start();
        // No query may run before the replay has ended. If the last promotion's checkpoint was not complete, PostgreSQL
        // calls the server consistent too early.
        Cluster cluster = production.cluster();
        Programs.Outcome promoted = cluster.programs()
                .run(
                        List.of(
                                cluster.postgres(cluster.major())
                                        .resolve("bin/pg_ctl")
                                        .toString(),
                                "promote",
                                "--timeout=120",
                                "--pgdata=" + production.data()),
                        cluster.directory(),
                        Duration.ofMinutes(3));
        assertThat(promoted.succeeded()).as(promoted.said()).isTrue();
        Cluster.awaitPromotion(production.session());
        if (!condition.isEmpty()) {
            Cluster.execute(production.session(), "ALTER SYSTEM RESET restore_command");
        }
        if (history.isHealthy()) {
            history.archivePromotion(production.session());
        }
        Writes.rows(history);
    }

    /** Somebody tries a restore with archiving on, and production goes on. Later the trial's timeline is declared abandoned. */
    static void trial(History history) throws SQLException, IOException {
        Production production = history.production();
        Backups.online(history);
        history.archiveEverything();
        PostgresServer trial = new Restores(history).beside(production.newName("trial"), "--same-cluster");
        production.linkConfiguration(trial.dataDirectory());
        trial.start();
        long timeline;
        try (Connection session = trial.connect()) {
            Cluster.awaitPromotion(session);
            Cluster.execute(session, "DELETE FROM t0");
            Cluster.execute(session, "SELECT pg_switch_wal()");
            History.awaitArchiver(session);
            timeline = CommitLedger.timeline(session);
        }
        production.destroy(trial);
        Writes.rows(history);
        history.archiveEverything();
        new Restores(history).copy(Target.latest(history));
        history.must(List.of(
                "timeline",
                "--abandon",
                Long.toString(timeline),
                "--system-identifier",
                history.era().system()));
    }

    static void beginOutage(History history) throws IOException, SQLException {
        Production.Outage outage = history.oneOf(List.of(
                Production.Outage.ARCHIVING,
                Production.Outage.ARCHIVING,
                Production.Outage.ARCHIVING,
                Production.Outage.STORE,
                Production.Outage.KEYS));
        history.note(outage.name());
        history.production().outage(outage);
        Writes.rows(history);
    }

    /** pg_tde's key ring is away for Tidemark alone, so that WAL is archived and a backup is taken still encrypted. */
    static void withoutPrincipalKey(History history) throws IOException, SQLException {
        history.production().cluster().hideKeyRing();
        Writes.table(history);
        Writes.rows(history);
        history.archiveEverything();
        if (history.random().nextBoolean()) {
            Backups.online(history);
        }
        history.production().cluster().showKeyRing();
        if (history.random().nextInt(3) == 0) {
            history.tidemark(List.of("wal", "convert"));
        }
    }

    /** Ends the outage. The WAL that has waited is archived late, but the segment that is being written is not. */
    static void endOutage(History history) throws IOException, SQLException {
        history.production().outage(null);
        History.awaitArchiver(history.production().session());
    }
}
