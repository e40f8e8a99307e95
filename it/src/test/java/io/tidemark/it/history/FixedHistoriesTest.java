package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Histories that chance would seldom draw. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FixedHistoriesTest {
    private final Histories histories;

    FixedHistoriesTest(TestEnvironment environment, S3Servers buckets) {
        histories = new Histories(environment, buckets);
    }

    private static Layout layout(Layout.Wal wal) {
        return new Layout(wal, false, false, List.of("first"), false, true, 2, false);
    }

    private static List<String> delta(History history, String... more) {
        return History.words(
                List.of(
                        "--delta",
                        "--same-cluster",
                        "--to",
                        history.production().data().toString()),
                more);
    }

    @Test
    void fullSegments_intoTwoRepositoriesAtOnce_haveAllTheirCommitsInTheMetadata() throws Exception {
        boolean encrypted = System.getProperty("tidemark.pg_tde") != null;
        Layout layout =
                new Layout(Layout.Wal.PLAIN, false, false, List.of("first", "second"), false, true, 16, encrypted);
        histories.run(2, layout, history -> {
            for (int i = 0; i < 20; i++) {
                Cluster.execute(
                        history.production().session(),
                        "SELECT count(pg_logical_emit_message(true, 'filler', 'x')) FROM generate_series(1, 20000)");
                Writes.transaction(history, 5);
            }
            history.archiveEverything();

            SegmentMetadata.requireComplete(history, "second");
        });
    }

    @Test
    void clusterThatLacksAPart_orOnlySeemsTo_keepsItsRows_alsoAfterAPromotion() throws Exception {
        boolean encrypted = System.getProperty("tidemark.pg_tde") != null;
        histories.run(
                4,
                new Layout(Layout.Wal.PLAIN, true, false, List.of("first", "second"), false, true, 16, encrypted),
                history -> {
                    Parts.emptyTablespace(history);
                    Accidents.promote(history);
                    Parts.harmTable(history);
                    Parts.crashAfterFreezing(history);
                    Parts.loseOne(history);
                });
    }

    @Test
    void staging_isRefreshed_withATablespaceAndALinkedWal_alsoAfterAPromotion() throws Exception {
        boolean encrypted = System.getProperty("tidemark.pg_tde") != null;
        histories.run(
                3, new Layout(Layout.Wal.LINKED, true, false, List.of("first"), false, true, 2, encrypted), history -> {
                    Writes.tablespace(history);
                    Backups.online(history);
                    Accidents.promote(history);
                    Refreshes.twice(history);
                });
    }

    @Test
    void promotedWhileArchivingFails_thenCrashed_hasEveryCommit_andArchivesThem() throws Exception {
        histories.run(1, layout(Layout.Wal.PLAIN), history -> {
            history.production().outage(Production.Outage.ARCHIVING);
            // No daemon may archive ahead.
            history.production().cluster().killDaemons();
            Accidents.promote(history);
            // The checkpoint at the end of recovery would remove these segments before they are archived.
            fillSegments(history, 3);
            history.production().crash();
            history.production().startDaemon();
            new Restores(history).replace(delta(history), Target.head(history, 2));
        });
    }

    /** The segments after the target stay in pg_wal. A summarizer would begin with them after a restart, and then block a promotion. */
    @Test
    void restoreToBeforeUnarchivedWal_withSummaries_canBePromotedLater() throws Exception {
        histories.run(1, layout(Layout.Wal.PLAIN).withSummaries(), history -> {
            Production production = history.production();
            Writes.transaction(history, 5);
            CommitLedger.Commit wanted = history.ledger().head();
            fillSegments(history, 8);
            history.archiveEverything();
            production.outage(Production.Outage.ARCHIVING);
            production.cluster().killDaemons();
            fillSegments(history, 3);
            production.crash();
            production.startDaemon();
            production.outage(null);
            new Restores(history)
                    .replace(
                            delta(history, "--time", wanted.time().toString()),
                            new Target(List.of(), List.of(wanted), 1, any -> true));
            fillSegments(history, 2);
            history.archiveEverything();
            Cluster.execute(production.session(), "CHECKPOINT");
            fillSegments(history, 1);
            Cluster.execute(production.session(), "CHECKPOINT");
            production.stop();
            history.restart();
            fillSegments(history, 8);
            Accidents.promote(history);
        });
    }

    private static void fillSegments(History history, int count) throws IOException, SQLException {
        for (int segment = 0; segment < count; segment++) {
            Cluster.execute(history.production().session(), "SELECT pg_switch_wal()");
            Writes.transaction(history, 5);
        }
    }

    /** PostgreSQL archives a history file before the segments that wait, so the archive shows that they are missing. */
    @Test
    void historyFileIsArchivedAndEarlierSegmentsAreNot_recoveryTakesThemFromPgWal() throws Exception {
        histories.run(2, layout(Layout.Wal.LINKED), history -> {
            Production production = history.production();
            production.outage(Production.Outage.ARCHIVING);
            Writes.transaction(history, 600);
            Cluster.execute(production.session(), "SELECT pg_switch_wal()");
            Writes.transaction(history, 600);
            Accidents.promote(history);
            production.crash();
            production.push("00000002.history");
            new Restores(history).replace(delta(history), Target.head(history, 2));
        });
    }

    /** A backup stores the history file of its timeline. PostgreSQL would not archive an earlier one that archive-get has delivered. */
    @Test
    void historyFileOfAnEarlierPromotion_isArchivedAfterTheRestore() throws Exception {
        histories.run(9, layout(Layout.Wal.PLAIN), history -> {
            Production production = history.production();
            production.outage(Production.Outage.ARCHIVING);
            production.cluster().killDaemons();
            for (int promotion = 0; promotion < 2; promotion++) {
                Accidents.promote(history);
                Cluster.execute(production.session(), "SELECT pg_switch_wal()");
                Writes.transaction(history, 5);
            }
            production.crash();
            production.push("00000003.history");
            new Restores(history).replace(delta(history), Target.head(history, 3));
        });
    }

    /** The history file of a promotion shows that the last WAL of timeline 1 is missing. */
    @Test
    void endOfTheWindowBeforeAGap_isRestored() throws Exception {
        boolean encrypted = System.getProperty("tidemark.pg_tde") != null;
        Layout layout = new Layout(Layout.Wal.PLAIN, false, false, List.of("first"), false, true, 2, encrypted);
        histories.run(10, layout, history -> {
            Production production = history.production();
            Writes.transaction(history, 5);
            CommitLedger.Commit last = history.ledger().head();
            history.archiveEverything();
            production.outage(Production.Outage.ARCHIVING);
            production.cluster().killDaemons();
            fillSegments(history, 3);
            Accidents.promote(history);
            production.push("00000002.history");

            Instant until = Promises.of(history).windows().get(0).until();
            new Restores(history).copy(new Target(List.of("--time", until.toString()), List.of(last), 2, any -> true));
        });
    }

    /** The last archived segment was archived after the target's time, but the commit is in the next one. */
    private static void timeOfACommitThatIsNotArchivedIsRefused(History history) throws IOException, SQLException {
        history.production().outage(Production.Outage.ARCHIVING);
        Writes.transaction(history, 5);
        Cluster.execute(history.production().session(), "SELECT pg_switch_wal()");
        Writes.transaction(history, 5);
        Accidents.endOutage(history);
        CommitLedger.Commit last = history.ledger().head();
        new Restores(history)
                .copy(new Target(List.of("--time", last.after().toString()), List.of(last), 1, promises -> false));
    }

    @Test
    void restoresThatWouldLoseRows_areRefused() throws Exception {
        histories.run(5, layout(Layout.Wal.PLAIN), history -> {
            timeOfACommitThatIsNotArchivedIsRefused(history);
            oneDatabaseIsNotRestoredOverProduction(history);
        });
    }

    /** The commit that the first restore has left out is only in the {@code .partial} file of timeline 1. */
    @Test
    void timeOfACommitThatAnEarlierRestoreLeftOut_isNotRestoredWithoutIt() throws Exception {
        histories.run(31, layout(Layout.Wal.PLAIN), history -> {
            Writes.transaction(history, 5);
            CommitLedger.Commit kept = history.ledger().head();
            Writes.transaction(history, 5);
            CommitLedger.Commit leftOut = history.ledger().head();
            String last = Cluster.text(history.production().session(), "SELECT pg_walfile_name(pg_current_wal_lsn())");
            history.production().crash();
            Restores restores = new Restores(history);
            restores.replace(
                    delta(history, "--xid", leftOut.xid(), "--exclusive"),
                    new Target(List.of(), List.of(kept), 1, promises -> true));
            Writes.transaction(history, 5);
            history.archiveEverything();

            restores.copy(new Target(List.of("--time", leftOut.time().toString()), List.of(leftOut), 1, any -> false));
            restores.copy(new Target(List.of("--time", kept.time().toString()), List.of(kept), 1, any -> true));

            // These are the steps of the manual.
            PostgresServer old = restores.beside("old", "--timeline", "1");
            Programs.Outcome fetched = history.production()
                    .cluster()
                    .product()
                    .in(old.dataDirectory())
                    .run("archive-get", last + ".partial", "pg_wal/" + last);
            assertThat(fetched.exit()).as(fetched.errors()).isZero();
            old.start();
            try (Connection session = old.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Contents.of(session)).isEqualTo(leftOut.contents());
            }
        });
    }

    /** With pg_tde, the principal key is at a KMIP server. The restored production is lost in the same way once more. */
    @Test
    void newPrimaryThatIsLostAtOnce_withABucketAndADaemon_costsNoArchivedCommit() throws Exception {
        boolean encrypted = System.getProperty("tidemark.pg_tde") != null;
        histories.run(
                7,
                new Layout(Layout.Wal.PLAIN, false, false, List.of("first"), false, true, 16, encrypted).withServers(),
                history -> {
                    if (encrypted) {
                        Writes.rotateKey(history);
                    }
                    Standbys.loseNewPrimary(history);
                    new Restores(history).copy(Target.latest(history));
                    ExtractStep.justAfterADrop(history);
                    BatchJobs.undo(history);
                    Parts.loseOne(history);
                    Standbys.loseNewPrimary(history);
                });
    }

    /** The new machine has none of the old directories. */
    @Test
    void tablespaceThatIsNewerThanTheBackup_comesBackWithoutItsDirectory_butNotOverOtherFiles() throws Exception {
        histories.run(6, layout(Layout.Wal.PLAIN), history -> {
            Production production = history.production();
            Writes.tablespace(history);
            history.archiveEverything();
            production.stop();
            Path tablespace = production.directories().get(1);

            Path other = production.cluster().directory().resolve("other");
            Programs.Outcome refused = history.tidemark(List.of("restore", "--same-cluster", "--to", other.toString()));
            assertThat(refused.exit()).isEqualTo(8);
            assertThat(refused.errors()).contains(tablespace.toString(), "files of another cluster");
            assertThat(other).doesNotExist();

            ScratchDirectory.delete(tablespace);
            new Restores(history).replace(delta(history), Target.head(history, 1));
        });
    }

    /** The backup of a stopped cluster has the link {@code pg_wal}, so the restore finds the disk without being told. */
    @Test
    void walDiskThatHasSurvived_isNotSetAsideUnread() throws Exception {
        histories.run(7, layout(Layout.Wal.LINKED), history -> {
            Production production = history.production();
            Backups.stopped(history);
            Writes.rows(history);
            production.crash();
            Path data = production.data();
            Path lost = Files.move(data, data.resolveSibling("lost"));

            Programs.Outcome refused = history.tidemark(List.of("restore", "--in-place"));

            assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
            Files.move(lost, data);
            history.restart();
            new Restores(history).afterLostDataDisk();
        });
    }

    @Test
    void beforeADrop_isNotSearchedInARepositoryThatMayLagBehind() throws Exception {
        Layout two = new Layout(Layout.Wal.PLAIN, false, false, List.of("first", "second?"), false, false, 2, false);
        histories.run(8, two, history -> {
            Production production = history.production();
            Path second = production.cluster().repository("second");
            for (String permissions : List.of("rwx------", "---------")) {
                Production.permit(second, permissions);
                Writes.create(history, "t1", "");
                history.commit("DROP TABLE t1", history.ledger().contents().withoutTable("t1"));
                history.archiveEverything();
            }
            Production.permit(second, "rwx------");
            production.outage(Production.Outage.STORE);
            Path copy = production.cluster().directory().resolve("copy");

            Programs.Outcome refused =
                    history.tidemark(List.of("restore", "--before", "drop table t1", "--yes", "--to", copy.toString()));

            assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
            assertThat(refused.errors()).contains("may lack the newest statement", "--repository second");
        });
    }

    private static void oneDatabaseIsNotRestoredOverProduction(History history) throws IOException, SQLException {
        Writes.database(history);
        Backups.online(history);
        history.production().stop();
        for (List<String> how : List.of(delta(history), List.of("--in-place"))) {
            List<String> words = History.words(List.of("restore"), "--database", "postgres");
            words.addAll(how);
            Programs.Outcome refused = history.tidemark(words);
            assertThat(refused.exit()).isEqualTo(8);
            assertThat(refused.errors()).contains("without the data of its other databases", "--empty-other-databases");
        }
        history.restart();
    }

    /** The restore runs in a container of its own, and sees neither the server's processes nor its shared memory. */
    @Test
    void serverInAnotherContainer_isNotTakenForStopped(TestEnvironment environment) throws Exception {
        List<String> container = List.of("unshare", "--pid", "--ipc", "--fork", "--mount-proc");
        assumeTrue(
                Mounts.succeeds(History.words(container, "true").toArray(String[]::new)),
                "needs: namespaces for processes");
        histories.run(4, layout(Layout.Wal.PLAIN), history -> {
            Product product = history.production().cluster().product();
            List<String> restore = History.words(
                    List.of(product.launcher().toString(), "restore", "--config"),
                    product.configuration().toString());
            restore.addAll(delta(history));
            List<String> command = new ArrayList<>(container);
            command.addAll(environment.scratch().account().command(restore));
            Process process = new ProcessBuilder(command)
                    .directory(environment.scratch().root().toFile())
                    .redirectErrorStream(true)
                    .start();

            assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("another container");
            assertThat(process.waitFor()).isEqualTo(8);
            Writes.rows(history);
        });
    }

    @Test
    void upgradeThatIsRolledBack_thenRepeated_leavesOnlyTheLastSystemAfterSomeWeeks() throws Exception {
        Layout layout = new Layout(
                Layout.Wal.PLAIN,
                false,
                false,
                List.of("first"),
                false,
                true,
                2,
                Boolean.getBoolean("tidemark.encrypted"));
        histories.run(1, layout.beginningWith(16), history -> {
            Upgrades.upgradeAndRollBack(history);
            Upgrades.upgrade(history);
            Weeks.pass(history);
        });
    }
}
