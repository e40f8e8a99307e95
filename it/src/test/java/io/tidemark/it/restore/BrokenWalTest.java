package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A segment has the next name, but does not continue the one before it. */
@ExtendWith(TestEnvironment.Provided.class)
final class BrokenWalTest {

    private static final String BREAK = "does not continue the segment before it";

    private final Cluster cluster;
    private final Answers answers;
    private final Ledger ledger = new Ledger(133_002);
    private PostgresServer server;

    BrokenWalTest(TestEnvironment environment) {
        cluster = Answers.cluster(environment);
        answers = new Answers(cluster);
    }

    @BeforeEach
    void backUp() throws SQLException {
        cluster.initRepositories();
        server = cluster.newServerWith(ledger);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** @param later how many segments are archived after that of the last checkpoint */
    private void crashAndReset(int later) throws Exception {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CHECKPOINT");
            for (int i = 0; i <= later; i++) {
                Cluster.archiveEverything(session);
            }
        }
        server.stopAtOnce();
        Mishaps.resetWal(cluster, server);
        server.start();
    }

    private void write() throws SQLException {
        try (Connection session = server.connect()) {
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
    }

    private void requireGapForEveryone() {
        assertThat(answers.refusedRestore(4)).contains(BREAK);
        assertThat(answers.info()).contains(BREAK, "[wal-missing]");
        assertThat(answers.checked("FAIL")).anyMatch(line -> line.contains(BREAK));
        assertThat(cluster.fails(4, "wal", "gaps")).contains(BREAK);
    }

    @Test
    void resetWal_isAGapForEveryone_untilTheNextBackup() throws Exception {
        Ledger.State before = ledger.last().state();
        crashAndReset(0);
        write();

        requireGapForEveryone();
        String edge = answers.until();
        assertThat(cluster.recovered("edge", "--time", edge)).isEqualTo(before);

        cluster.backup(server);
        write();
        assertThat(answers.checked("FAIL")).isEmpty();
        assertThat(answers.checked("WARN")).anyMatch(line -> line.contains(BREAK));
        assertThat(cluster.run("timeline").output()).contains("WAL begins anew");
        assertThat(cluster.recovered("latest")).isEqualTo(ledger.last().state());
        assertThat(answers.refusedRestore(4, "--backup", answers.backups().get(0)))
                .contains(BREAK);
    }

    @Test
    void resetWal_thatMakesConflictingWal_isAGapToo_alsoAfterThePromotion() throws Exception {
        crashAndReset(2);
        try (Connection session = server.connect()) {
            ledger.write(session, 10);
            Mishaps.awaitRefusal(session);
        }
        requireGapForEveryone();

        server.stopAtOnce();
        Answers.promote(server, ledger);
        requireGapForEveryone();

        cluster.backup(server);
        write();
        assertThat(answers.checked("FAIL")).isEmpty();
        assertThat(cluster.recovered("latest")).isEqualTo(ledger.last().state());
    }

    @Test
    void serverThatWasSetBack_andArchivedNothingUntilTheNextName_leavesAGapToo() throws Exception {
        List<Path> data = List.of(server.dataDirectory());
        server.stop();
        Mishaps.snapshot(data, "-snapshot");
        Ledger other = ledger.branchAt(ledger.last().number(), 133_003);
        server.start();
        write();
        server.stopAtOnce();
        Mishaps.swap(data, "-snapshot");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER SYSTEM SET archive_command = 'true'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.await(session, "SELECT current_setting('archive_command') = 'true'", "the setting is read");
            other.adopt(session);
            other.write(session, 25);
            Cluster.archiveEverything(session);
            Cluster.execute(session, "ALTER SYSTEM RESET archive_command");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.await(session, "SELECT current_setting('archive_command') <> 'true'", "the setting is read");
            other.write(session, 10);
            Cluster.archiveEverything(session);
        }

        requireGapForEveryone();
    }

    @Test
    void recoveryThatWasPlannedBeforeTheReset_stopsThere_andPromotesNoServer() throws Exception {
        PostgresServer copy = cluster.restore("copy", "--action", "promote");
        crashAndReset(0);
        write();

        copy.tryStart();
        Cluster.awaitStop(copy);

        assertThat(copy.lastLog()).contains(BREAK).doesNotContain("archive recovery complete");
    }
}
