package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The steps in which {@code restore --standby} makes a standby of production. */
final class Standbys {
    private Standbys() {}

    /** Backs a standby up and removes it. The backup has commits that are not archived yet. */
    static void backUpAndRemove(History history) throws Exception {
        PostgresServer standby = started(history);
        try (Connection session = standby.connect()) {
            backUp(history, standby, session);
        }
        history.production().destroy(standby);
        if (history.random().nextBoolean()) {
            new Restores(history).copy(Target.head(history, history.ledger().archivedTimeline()));
        }
    }

    /** Backs a standby up. Then the primary is lost, and the standby becomes production. */
    static void failOver(History history) throws Exception {
        Production production = history.production();
        PostgresServer standby = started(history);
        Path data = standby.dataDirectory();
        try (Connection session = standby.connect()) {
            backUp(history, standby, session);
            if (history.random().nextBoolean()) {
                history.archiveEverything();
            } else {
                History.awaitArchiver(production.session());
            }
            Writes.transaction(history, 5);
            History.awaitArchiver(production.session());
            catchUp(history, session);
            production.crash();
            Cluster.promote(session);
            Cluster.execute(session, "ALTER SYSTEM RESET primary_conninfo");
        }
        standby.stopAtOnce();
        production.replaceBy(data);
        history.restart();
    }

    /** The primary is lost, and so is the promoted standby, before it has archived a segment. Production comes back from the archive. */
    static void loseNewPrimary(History history) throws Exception {
        Production production = history.production();
        PostgresServer standby = started(history);
        promoteAndLose(history, standby);
        CommitLedger.Commit last = history.ledger().head();
        long timeline = history.ledger().archivedTimeline();

        assertThat(Promises.of(history).windows().get(0).until())
                .as("the end of the window")
                .isEqualTo(last.time());
        List<List<String>> targets = List.of(
                List.of(),
                List.of("--time", last.time().toString()),
                List.of("--xid", last.xid()),
                List.of("--timeline", Long.toString(last.timeline())));
        new Restores(history).copy(new Target(history.oneOf(targets), List.of(last), timeline, any -> true));
        new Restores(history).afterLostHost(Target.head(history, timeline));
        history.archivePromotion(production.session());
    }

    /** Only the {@code .partial} file of this standby has the last commits of production afterwards. */
    static void promoteAndLose(History history, PostgresServer standby) throws Exception {
        try (Connection session = standby.connect()) {
            Writes.rows(history);
            History.awaitArchiver(history.production().session());
            Writes.transaction(history, 5);
            History.awaitArchiver(history.production().session());
            catchUp(history, session);
            history.production().crash();
            Cluster.promote(session);
            history.archivePromotion(session);
            Cluster.execute(session, "CREATE TABLE never_archived ()");
        }
        history.production().destroy(standby);
    }

    static PostgresServer started(History history) throws IOException, SQLException {
        // On one host, the standby cannot replay the creation of a tablespace: the directory is the primary's.
        Backups.online(history);
        history.archiveEverything();
        return restored(history, history.production().newName("standby"));
    }

    /** Makes a standby from what the repositories have now, and starts it. */
    static PostgresServer restored(History history, String name, String... more) throws IOException {
        Production production = history.production();
        List<String> options = History.words(
                List.of("--standby"), "--primary", production.cluster().connection(production.server()));
        options.addAll(List.of(more));
        if (history.layout().encrypted() && history.random().nextBoolean()) {
            options.add("--new-internal-keys");
        }
        PostgresServer standby = new Restores(history).beside(name, options.toArray(String[]::new));
        production.linkConfiguration(standby.dataDirectory());
        standby.start();
        return standby;
    }

    static void catchUp(History history, Connection standby) throws SQLException {
        String lsn = Cluster.text(history.production().session(), "SELECT pg_current_wal_flush_lsn()");
        Cluster.await(standby, "SELECT pg_last_wal_replay_lsn() >= '" + lsn + "'", "the standby has caught up");
        assertThat(Contents.of(standby))
                .as("the standby")
                .isEqualTo(history.ledger().contents());
    }

    /** A backup that cannot keep its last segment itself ends only when the primary has archived that segment. */
    private static void backUp(History history, PostgresServer standby, Connection session) throws Exception {
        Writes.rows(history);
        catchUp(history, session);
        List<String> words = Backups.words(history, standby);
        FutureTask<Programs.Outcome> backup = new FutureTask<>(() -> history.must(words));
        new Thread(backup, "backup-of-standby").start();
        while (true) {
            try {
                Programs.Outcome outcome = backup.get(30, TimeUnit.SECONDS);
                Backups.record(history, outcome);
                history.settings().backedUp(Cluster.label(outcome), standby.dataDirectory());
                return;
            } catch (TimeoutException running) {
                Cluster.archiveEverything(history.production().session());
            }
        }
    }
}
