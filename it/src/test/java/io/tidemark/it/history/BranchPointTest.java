package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Timeline 2 has no WAL in the archive, so PostgreSQL asks for the WAL of timeline 1, which has commits after the branch point. A restore
 * of timeline 2 must not replay these commits, even if only the second repository has them.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BranchPointTest {
    private static final List<String> REPOSITORIES = List.of("first", "second");
    private static final boolean ENCRYPTED = System.getProperty("tidemark.pg_tde") != null;
    private static final Layout DIRECTORIES =
            new Layout(Layout.Wal.PLAIN, false, false, REPOSITORIES, false, true, 2, ENCRYPTED);
    private static final Layout BUCKET_AND_16_PROCESSORS =
            new Layout(Layout.Wal.PLAIN, false, false, REPOSITORIES, true, true, 16, ENCRYPTED);

    private final Histories histories;

    BranchPointTest(TestEnvironment environment, S3Servers buckets) {
        histories = new Histories(environment, buckets);
    }

    @Test
    void branchAtTheStartOfASegment_thatWasStreamed() throws Exception {
        histories.run(4, DIRECTORIES, history -> {
            Production production = history.production();
            Writes.transaction(history, 5);
            CommitLedger.Commit kept = history.ledger().head();
            stopArchiving(history);
            String branch = Cluster.text(
                    production.session(),
                    "SELECT lsn - file_offset FROM pg_current_wal_insert_lsn() lsn, pg_walfile_name_offset(lsn)");
            try (WalReceiver receiver = WalReceiver.start(production.cluster(), production.server())) {
                WalReceiver.awaitStored(production.session());
                Writes.transaction(history, 5);
                WalReceiver.awaitStored(production.session());
                history.note(receiver.kill());
            }
            WalReceiver.dropSlot(production.session());
            production.crash();
            beginTimeline(history, kept, "--lsn", branch);

            copy(history, kept);
            removeFromFirst(history, "stream");
            copy(history, kept);
        });
    }

    @Test
    void branchAfterTheStreamedPartOfASegment_costsNoStreamedCommit() throws Exception {
        histories.run(6, DIRECTORIES, history -> {
            Production production = history.production();
            stopArchiving(history);
            try (WalReceiver receiver = WalReceiver.start(production.cluster(), production.server())) {
                WalReceiver.awaitStored(production.session());
                Writes.transaction(history, 5);
                WalReceiver.awaitStored(production.session());
                history.note(receiver.kill());
            }
            CommitLedger.Commit streamed = history.ledger().head();
            WalReceiver.dropSlot(production.session());
            Writes.transaction(history, 5);
            CommitLedger.Commit kept = history.ledger().head();
            Writes.transaction(history, 5);
            production.crash();
            beginTimeline(history, kept, "--xid", history.ledger().head().xid());

            Agreement.require(history);
            copy(history, streamed);
        });
    }

    @Test
    void newTimelineWithoutACommit_leavesTheEndOfTheLastBackupInTheWindow() throws Exception {
        histories.run(7, DIRECTORIES, history -> {
            Writes.transaction(history, 5);
            Backups.online(history);
            history.production().crash();
            new Restores(history)
                    .replace(
                            List.of("--in-place"),
                            new Target(List.of(), List.of(history.ledger().head()), 1, any -> true));
            Cluster.execute(history.production().session(), "SELECT pg_switch_wal()");

            Agreement.require(history);
        });
    }

    @Test
    void branchInsideOfASegment_thatWasArchived() throws Exception {
        histories.run(5, BUCKET_AND_16_PROCESSORS, history -> {
            Production production = history.production();
            history.archiveEverything();
            Writes.transaction(history, 5);
            CommitLedger.Commit kept = history.ledger().head();
            Writes.transaction(history, 5);
            String leftOut = history.ledger().head().xid();
            String segment = Cluster.text(production.session(), "SELECT pg_walfile_name(pg_current_wal_lsn())");
            stopArchiving(history);
            production.crash();
            Path old = production.cluster().directory().resolve("old");
            Programs.Outcome copied = production
                    .cluster()
                    .programs()
                    .run(
                            List.of("cp", "-a", production.data().toString(), old.toString()),
                            production.cluster().directory(),
                            Duration.ofMinutes(2));
            assertThat(copied.exit()).as(copied.said()).isZero();
            beginTimeline(history, kept, "--xid", leftOut);

            copy(history, kept);
            // The old primary joins again. Its pg_wal has the whole segment.
            follow(history, Standbys.restored(history, "old", "--delta"), segment);
            removeFromFirst(history, segment);
            copy(history, kept);
            follow(history, Standbys.restored(history, "new"), segment);
        });
    }

    @Test
    void commitThatEndsInTheSegmentOfTheBranch_isTheLastOneForThePlanToo() throws Exception {
        histories.run(9, DIRECTORIES, history -> {
            Writes.largeCommit(history);
            CommitLedger.Commit large = history.ledger().head();
            Writes.transaction(history, 5);
            stopArchiving(history);
            history.production().crash();
            beginTimeline(history, large, "--lsn", large.lsn().toString());

            Agreement.require(history);
            copy(history, large);
        });
    }

    @Test
    void walThatOnlyAHistoryFileProves_isAGapForEveryCommand() throws Exception {
        histories.run(10, DIRECTORIES, history -> {
            stopArchiving(history);
            for (int segment = 0; segment < 3; segment++) {
                Writes.transaction(history, 5);
                Cluster.execute(history.production().session(), "SELECT pg_switch_wal()");
            }
            Writes.transaction(history, 5);
            CommitLedger.Commit kept = history.ledger().head();
            Writes.transaction(history, 5);
            history.production().crash();
            beginTimeline(history, kept, "--xid", history.ledger().head().xid());

            Agreement.require(history);
            assertThat(history.tidemark(List.of("wal", "gaps", "--repository=first"))
                            .exit())
                    .isEqualTo(4);
        });
    }

    private static void stopArchiving(History history) throws Exception {
        history.archiveEverything();
        history.production().outage(Production.Outage.ARCHIVING);
        history.production().cluster().killDaemons();
    }

    /** Restores production, which has crashed, to before a target. Of the new timeline, only the history file is archived. */
    private static void beginTimeline(History history, CommitLedger.Commit kept, String option, String target)
            throws Exception {
        Production production = history.production();
        new Restores(history)
                .replace(
                        List.of(
                                "--delta",
                                "--same-cluster",
                                "--to",
                                production.data().toString(),
                                option,
                                target,
                                "--exclusive"),
                        new Target(List.of(), List.of(kept), 1, any -> true));
        production.push("00000002.history");
    }

    private static void copy(History history, CommitLedger.Commit kept) throws Exception {
        new Restores(history).copy(new Target(List.of("--timeline", "2"), List.of(kept), 2, any -> true));
    }

    /** A standby must get from the archive to the primary's timeline. */
    private static void follow(History history, PostgresServer standby, String segment) throws Exception {
        Writes.transaction(history, 5);
        try (Connection session = standby.connect()) {
            Standbys.catchUp(history, session);
        }
        // With archive_mode = always, the standby would offer the segment that was cut.
        Programs.Outcome pushed = history.production()
                .cluster()
                .product()
                .in(standby.dataDirectory())
                .run("archive-push", "pg_wal/" + segment);
        assertThat(pushed.exit()).as(pushed.said()).isZero();
        history.production().destroy(standby);
    }

    /** Leaves some WAL in the second repository only. The plan is still made from the first. */
    private static void removeFromFirst(History history, String name) throws IOException {
        try (Stream<Path> all = Files.walk(history.production().cluster().repository("first"))) {
            List<Path> found = all.filter(path -> path.getFileName().toString().startsWith(name))
                    .toList();
            assertThat(found).isNotEmpty();
            found.forEach(ScratchDirectory::delete);
        }
    }

    @Test
    void restoreToTheEndOfTheOnlyBackup_leavesThatBackupRestorable() throws Exception {
        histories.run(8, DIRECTORIES, history -> {
            Production production = history.production();
            CommitLedger.Commit kept = history.ledger().head();
            Writes.transaction(history, 5);
            stopArchiving(history);
            production.crash();
            new Restores(history)
                    .replace(
                            List.of("--in-place", "--immediate"), new Target(List.of(), List.of(kept), 1, any -> true));
            production.push("00000002.history");

            Agreement.require(history);
            new Restores(history).copy(new Target(List.of(), List.of(kept), 2, any -> true));
        });
    }
}
