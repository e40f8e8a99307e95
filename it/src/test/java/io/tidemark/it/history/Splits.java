package io.tidemark.it.history;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/** The steps after which the WAL of one timeline is no longer one history. Each ends with a new backup, and lets all earlier ones expire. */
final class Splits {

    private static final String RULE = "--set=cluster.prod.retention.";
    private static final String OTHER = "-other";
    private static final Pattern BRANCH = Pattern.compile("([0-9A-F]{24}\\.[0-9a-f]{16}): (stored first|refused)");

    private Splits() {}

    /** After a crash, somebody empties {@code pg_wal}. The last checkpoint has all rows, so production loses none. */
    static void resetWal(History history) throws IOException, SQLException {
        Production production = history.production();
        Backups.online(history);
        Writes.rows(history);
        history.archiveEverything();
        Cluster.execute(production.session(), "CHECKPOINT");
        history.archiveEverything();
        CommitLedger.Commit before = history.ledger().head();
        production.crash();
        Mishaps.resetWal(production.cluster(), production.server());
        history.restart();
        Writes.transaction(history, 5);
        history.archiveEverything();

        assertThat(Promises.of(history).windows().get(0).until())
                .as("the end of the window")
                .isEqualTo(before.time());
        Agreement.require(history);
        assertThat(new Restores(history).plans(List.of()))
                .as("the latest state is planned")
                .isFalse();
        new Restores(history)
                .copy(new Target(
                        List.of("--time", before.time().toString()), List.of(before), before.timeline(), any -> true));
        beginAnew(history);
    }

    /** The test cannot copy a mounted {@code pg_wal}. */
    static boolean mayClone(History history) {
        return history.isHealthy() && !history.production().hasMountedWal();
    }

    /** A clone of production's machine runs beside it. Either of the two archives first. */
    static void cloneMachine(History history) throws IOException, SQLException {
        Production production = history.production();
        Backups.online(history);
        history.archiveEverything();
        production.stop();
        List<Path> disks = production.directories();
        Mishaps.snapshot(disks, OTHER);
        if (history.random().nextBoolean()) {
            cloneArchivesFirst(history, disks);
        } else {
            productionArchivesFirst(history, disks);
        }
        disks.forEach(disk -> ScratchDirectory.delete(Path.of(disk + OTHER)));
        beginAnew(history);
    }

    private static void cloneArchivesFirst(History history, List<Path> disks) throws IOException, SQLException {
        Production production = history.production();
        history.note("the clone archives first");
        production.server().start();
        Cluster.execute(production.session(), "DELETE FROM t0");
        history.must(Backups.words(history, production.server()));
        production.stop();
        Mishaps.swap(disks, OTHER);
        history.restart();
        Writes.transaction(history, 5);
        Mishaps.awaitRefusal(production.session());

        history.must(List.of("expire", RULE + "keep-last=1", RULE + "grace=0s"));
        String refused = branch(history, "refused");
        history.must(List.of("timeline", "--keep-branch", refused));
        CommitLedger.Commit head = history.ledger().head();
        // The archiver stops at the refused segment. If the server has finished that one before the commit, no
        // repository has the commit.
        CommitLedger.Commit stored =
                refused.startsWith(Cluster.text(production.session(), "SELECT pg_walfile_name('" + head.lsn() + "')"))
                        ? head
                        : requireNonNull(head.parent());
        new Restores(history).copy(new Target(List.of("--latest"), List.of(stored), head.timeline(), any -> true));
        Accidents.promoteWithoutArchivedWal(history);
        history.archiveEverything();
        Agreement.require(history);
        new Restores(history).copy(Target.latest(history));
    }

    private static void productionArchivesFirst(History history, List<Path> disks) throws IOException, SQLException {
        Production production = history.production();
        history.note("production archives first");
        history.restart();
        Writes.transaction(history, 5);
        Backups.online(history);
        production.stop();
        Mishaps.swap(disks, OTHER);
        production.server().start();
        Cluster.execute(production.session(), "DELETE FROM t0");
        Mishaps.awaitRefusal(production.session());
        production.crash();
        Mishaps.swap(disks, OTHER);
        history.restart();
        Writes.transaction(history, 5);
        history.archiveEverything();

        history.must(List.of("timeline", "--keep-branch", branch(history, "stored first")));
        Agreement.require(history);
        new Restores(history).copy(Target.latest(history));
    }

    /** Returns the name of a branch, from a restore that must ask for one. */
    private static String branch(History history, String which) throws IOException {
        Programs.Outcome asked = history.tidemark(
                List.of("restore", "--dry-run", "--repository=first", "--to", Agreement.nowhere(history)));
        assertThat(asked.exit()).as(asked.said()).isEqualTo(8);
        assertThat(history.tidemark(List.of("info")).said()).contains("[conflicting-wal]");
        return BRANCH.matcher(asked.errors())
                .results()
                .filter(found -> found.group(2).equals(which))
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow(() -> new AssertionError(asked.said()));
    }

    /** The rules of the other steps allow no gap, and no backup of another server. */
    private static void beginAnew(History history) throws IOException, SQLException {
        Backups.online(history);
        history.archiveEverything();
        history.must(List.of("expire", RULE + "keep-last=1", RULE + "grace=0s"));
    }
}
