package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.MajorUpgrade;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The steps around a real {@code pg_upgrade}. */
final class Upgrades {
    private static final List<String> NEW_SYSTEM = List.of("init", "--new-system");

    private Upgrades() {}

    static boolean isPossible(History history) {
        return history.isHealthy()
                && (history.layout().encrypted()
                        ? !history.layout().tablespace() && survivesTimelineOne(history)
                        : history.production().cluster().major() < MajorUpgrade.NEWEST);
    }

    /** After a promotion, pg_tde_upgrade 2.2.0 cannot read the WAL that it writes on timeline 1. */
    private static boolean survivesTimelineOne(History history) {
        try {
            Connection session = history.production().session();
            return CommitLedger.timeline(session) == 1
                    || !Cluster.text(session, "SELECT pg_tde_version()").equals("pg_tde 2.2.0");
        } catch (SQLException lost) {
            throw new AssertionError(lost);
        }
    }

    static void upgrade(History history) throws IOException, SQLException {
        history.production().deleteOld(begin(history));
        Backups.online(history);
        Writes.rows(history);
        history.archiveEverything();
        Verdicts.requireRestorable(history);
        restoreEarlierSystem(history);
    }

    /** The new system takes commits, and perhaps gets a backup. Then the old one goes on. */
    static void upgradeAndRollBack(History history) throws IOException, SQLException {
        Era old = history.era();
        MajorUpgrade upgrade = begin(history);
        if (history.random().nextBoolean()) {
            Backups.online(history);
        }
        history.note("rollback");
        history.production().rollBack(upgrade);
        history.goOnWith(old);
        history.restart();
        Writes.rows(history);
        history.archiveEverything();
        Verdicts.requireProblem(history, "not certain which system", 2);

        history.must(NEW_SYSTEM);
        Writes.rows(history);
        history.archiveEverything();
        Verdicts.requireRestorable(history);
    }

    /** Upgrades, and lets the new system archive some commits. */
    private static MajorUpgrade begin(History history) throws IOException, SQLException {
        Production production = history.production();
        Contents contents = history.ledger().contents();
        history.archiveEverything();
        int from = production.cluster().major();
        MajorUpgrade upgrade = production.upgrade();
        history.note("pg_upgrade from " + from + " to " + production.cluster().major());
        history.must(NEW_SYSTEM);
        production.server().start();
        assertThat(Contents.of(production.session())).as("the upgraded server").isEqualTo(contents);
        history.goOnWith(Era.of(production.session()));
        history.commit("COMMENT ON TABLE t0 IS 'upgraded'", contents);
        Writes.rows(history);
        history.archiveEverything();
        Verdicts.requireProblem(history, "has no backup", 8);
        return upgrade;
    }

    /** Restores to one of the last commits of a system that has ended. The time alone must lead there. */
    static void restoreEarlierSystem(History history) throws IOException, SQLException {
        Era era = history.oneOf(history.endedEras());
        CommitLedger.Commit commit =
                history.oneOf(era.ledger().head().lineage().limit(3).toList());
        new Restores(history, era)
                .copy(new Target(
                        List.of("--time", commit.time().toString()),
                        List.of(commit),
                        era.ledger().archivedTimeline(),
                        promises -> promises.covers(commit.time())));
    }
}
