package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.standby.FailoverLab.Node;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The primary dies. Its standby is promoted, archives the history file and the last segment as {@code .partial}, and is lost before its first own segment.
 * The complete segments have 1 row, and that file has 99. These scenarios run on pg_tde if there is such a server.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class LostNewPrimaryTest {
    private static final int INTEGRITY = 4;
    private static final int KEYS = 5;
    private static final int REFUSED = 8;

    private final Cluster cluster;
    private FailoverLab lab;
    private Node next;
    private Node distant;
    private Commit middle;
    private Commit last;
    private String segment;
    private int copies;

    private record Commit(String xid, Instant time, String lsn) {}

    LostNewPrimaryTest(TestEnvironment environment) {
        Cluster plain = new Cluster(environment, 17, List.of("local"));
        cluster = System.getProperty("tidemark.pg_tde") == null ? plain : plain.withPgTde();
    }

    @BeforeEach
    void replicate() throws Exception {
        lab = new FailoverLab(cluster);
        next = lab.standby("%r");
        distant = lab.standby("%r");
        lab.rows(1);
        lab.archive();
        distant.isStandbyWith(1);
        distant.cutOff();
        middle = commit(49);
        last = commit(49);
        next.isStandbyWith(99);
        try (Connection session = lab.primary.connect()) {
            segment = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
        }
    }

    @AfterEach
    void cleanUp() throws IOException {
        try (FailoverLab closed = lab) {
            closed.requireTheRules();
        } finally {
            cluster.close();
        }
    }

    private Commit commit(int rows) throws SQLException {
        try (Connection session = lab.primary.connect()) {
            Cluster.execute(session, "INSERT INTO t SELECT generate_series(1, " + rows + ")");
            return new Commit(
                    Cluster.text(session, "SELECT xid FROM pg_last_committed_xact()"),
                    Instant.parse(
                            Cluster.text(
                                    session,
                                    "SELECT to_char(timestamp AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') FROM pg_last_committed_xact()")),
                    Cluster.text(session, "SELECT pg_current_wal_insert_lsn()"));
        }
    }

    private void loseBoth() throws Exception {
        lab.primary.stopAtOnce();
        lab.promoteAndLose(next, 99);
        assertThat(lab.objects(segment)).hasSize(1);
    }

    private String[] to(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(
                List.of("--to", cluster.directory().resolve("copy" + copies++).toString()));
        return words.toArray(String[]::new);
    }

    private int restoredRows(String... options) throws SQLException {
        return rowsOf(cluster.restore("copy" + copies++, options));
    }

    private int rowsOf(PostgresServer copy) throws SQLException {
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            return Integer.parseInt(Cluster.text(session, "SELECT count(*) FROM t"));
        } finally {
            cluster.destroy(copy);
        }
    }

    private JsonObject json(String verb, String... options) {
        return JsonParser.parseString(cluster.run(verb, options).output()).getAsJsonObject();
    }

    private Instant endOfTheWindow() {
        return Instant.parse(json("info", "--json")
                .getAsJsonArray("systems")
                .get(0)
                .getAsJsonObject()
                .get("recoverableUntil")
                .getAsString());
    }

    /** Adds a repository {@code far} to the options of a command. */
    private String[] withFar(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--set=repository.far.directory=" + cluster.directory().resolve("far"));
        return words.toArray(String[]::new);
    }

    private void copyToFar() {
        cluster.newDirectory("far");
        cluster.run("init", withFar());
        cluster.run("copy", withFar("--from", "local", "--to", "far"));
    }

    @Test
    void everyCommand_hasTheLastCommitOfThePartialFile() throws Exception {
        loseBoth();

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(endOfTheWindow()).isEqualTo(last.time());
        assertThat(json("timeline", "--json").get("recoverableUntil").getAsString())
                .isEqualTo(last.time().toString());
        assertThat(cluster.run("wal", "find", "--xid", last.xid()).output()).contains("committed");
        assertThat(cluster.run("wal", "find", "--table", "t").output()).contains(middle.xid(), last.xid());
        cluster.run("verify");
        // The second run knows what the first one has read.
        cluster.run("verify");
        cluster.run("expire", "--set=cluster.prod.retention.keep-last=1", "--set=cluster.prod.retention.grace=0s");

        assertThat(restoredRows("--timeline", "1")).isEqualTo(99);
        assertThat(restoredRows("--time", last.time().toString())).isEqualTo(99);
        assertThat(restoredRows("--time", middle.time().toString())).isEqualTo(50);
        assertThat(restoredRows("--xid", last.xid(), "--exclusive")).isEqualTo(50);
        assertThat(restoredRows("--lsn", middle.lsn(), "--exclusive")).isEqualTo(50);
        cluster.fails(REFUSED, "restore", to("--time", last.time().plusMillis(1).toString()));
    }

    @Test
    void search_findsAStatementInThePartialFile() throws Exception {
        lab.sql("DELETE FROM t");
        next.standby.await("SELECT count(*) = 0 FROM t", "the rows are deleted");
        lab.primary.stopAtOnce();
        lab.promoteAndLose(next, 0);

        assertThat(restoredRows("--before", "delete from t", "--yes")).isEqualTo(99);
        assertThat(restoredRows("--before", "delete from t", "--yes", "--timeline", "2"))
                .isEqualTo(99);
    }

    @Test
    void distantStandby_getsTheFileOnlyForItsPromotion_andIsLostInTheSameWay() throws Exception {
        loseBoth();
        distant.awaitAPoll();
        distant.isStandbyWith(1);

        lab.promoteAndLose(distant, 99);

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(endOfTheWindow()).isEqualTo(last.time());
    }

    @Test
    void promotionByPostgresItself_hasTheRows_andTheApplicationGoesOn() throws Exception {
        loseBoth();

        distant.ask().isPrimaryWith(99);

        distant.standby.sql("INSERT INTO t VALUES (1)");
        try (Connection session = distant.server().connect()) {
            Cluster.archiveEverything(session);
        }
        assertThat(restoredRows()).isEqualTo(100);
        cluster.run("verify");
    }

    /** The old primary has 10 rows more than the promoted standby, and comes back as a standby that archives its file too. */
    @Test
    void longerFileOfAnotherNode_countsOnlyUpToTheBranchPoint() throws Exception {
        next.cutOff();
        Commit leftOut = commit(10);
        loseBoth();
        Path wal = lab.primary.dataDirectory().resolve("pg_wal");
        cluster.programs().account().give(Files.copy(wal.resolve(segment), wal.resolve(segment + ".partial")));
        assertThat(cluster.product()
                        .in(wal.getParent())
                        .run("archive-push", "pg_wal/" + segment + ".partial")
                        .exit())
                .isZero();
        assertThat(lab.objects(segment)).hasSize(2);

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(restoredRows("--timeline", "1")).isEqualTo(99);
        assertThat(endOfTheWindow()).isEqualTo(last.time());
        assertThat(cluster.run("wal", "find", "--table", "t").output()).doesNotContain(leftOut.xid());
        cluster.fails(REFUSED, "restore", to("--time", leftOut.time().toString()));
        cluster.fails(REFUSED, "restore", to("--time", leftOut.time().toString(), "--timeline", "1"));
        cluster.fails(REFUSED, "restore", to("--xid", leftOut.xid(), "--timeline", "1"));
        distant.promote(0);
        distant.isPrimaryWith(99);
    }

    /** The old primary goes on for a moment, and archives its segment whole. */
    @Test
    void completeSegmentOfTheOldPrimary_endsAtTheSameCommit() throws Exception {
        next.cutOff();
        lab.rows(10);
        lab.lose(distant);
        lab.promoteAndLose(next, 99);
        lab.archive();

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(endOfTheWindow()).isEqualTo(last.time());
    }

    @Test
    void gapInTheNewTimeline_isNotHidden() throws Exception {
        distant.pause();
        lab.primary.stopAtOnce();
        next.promote(0);
        try (Connection session = next.server().connect()) {
            for (int i = 0; i < 2; i++) {
                Cluster.execute(session, "INSERT INTO t VALUES (1)");
                Cluster.archiveEverything(session);
            }
        }
        lab.lose(next);
        lab.lose(distant);
        assertThat(restoredRows("--timeline", "1")).isEqualTo(99);
        PostgresServer planned = cluster.restore("planned");
        String first = "00000002" + segment.substring(8);
        Files.delete(lab.objects(first).get(0));

        assertThat(cluster.fails(INTEGRITY, "restore", to())).contains("missing on the way to the target", first);
        assertThat(cluster.product().run("info").said()).contains("[wal-missing]");
        assertThat(cluster.product()
                        .in(planned.dataDirectory())
                        .run("archive-get", "--set=archive-get.patience=1s", first, "pg_wal/RECOVERYXLOG")
                        .exit())
                .isGreaterThan(200);
        assertThat(restoredRows("--time", last.time().toString())).isEqualTo(99);
    }

    @Test
    void damagedFile_isAGap_untilTheCopyRepairsIt() throws Exception {
        loseBoth();
        copyToFar();
        Damage.flipByte(lab.objects(segment).get(0), 200);

        assertThat(cluster.fails(INTEGRITY, "restore", to())).contains(segment + ".partial");
        assertThat(cluster.product().run("info").said()).contains("[wal-missing]");
        assertThat(cluster.fails(INTEGRITY, "verify")).contains(segment + ".partial");
        assertThat(distant.promote(REFUSED, "--timeout=1s")).contains("cannot be read");
        assertThat(restoredRows(withFar())).isEqualTo(99);

        cluster.run("verify", withFar("--repair"));

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(cluster.product().run("info").said()).doesNotContain("[wal-missing]", "[repository-damaged]");
    }

    @Test
    void fileThatIsDeletedAfterThePlan_stopsTheRecovery() throws Exception {
        loseBoth();
        PostgresServer copy = cluster.restore("planned");
        Files.delete(lab.objects(segment).get(0));

        try {
            copy.start();
        } catch (RuntimeException stoppedEarly) {
            // The server may end before it has accepted a connection.
        }

        Cluster.awaitStop(copy);
        assertThat(copy.lastLog()).contains("needs it up to there").doesNotContain("selected new timeline");
    }

    @Test
    void fileWithoutItsHistoryFile_isNotPassedOver() throws Exception {
        distant.pause();
        loseBoth();
        Files.delete(lab.objects("00000002.history").get(0));

        assertThat(cluster.fails(INTEGRITY, "restore", to()))
                .contains("no history file says where timeline 1 was left");
        assertThat(cluster.product().run("info").said()).contains("[wal-missing]");
        assertThat(distant.promote(REFUSED, "--timeout=1s")).contains("no history file says");

        // These are the steps of the manual.
        PostgresServer old = cluster.restore("old", "--timeline", "1");
        assertThat(cluster.product()
                        .in(old.dataDirectory())
                        .run("archive-get", segment + ".partial", "pg_wal/" + segment)
                        .exit())
                .isZero();
        assertThat(rowsOf(old)).isEqualTo(99);
    }

    @Test
    void newTimelineThatIsAbandoned_leavesTheCommitsToTheOldOne() throws Exception {
        lab.sql("UPDATE t SET a = 0");
        next.standby.await("SELECT max(a) = 0 FROM t", "the rows are updated");
        lab.primary.stopAtOnce();
        next.promote(0);
        try (Connection session = next.server().connect()) {
            Cluster.execute(session, "DELETE FROM t");
            Cluster.archiveEverything(session);
        }
        lab.lose(next);
        assertThat(restoredRows("--before", "update t", "--yes", "--timeline", "1"))
                .isEqualTo(99);
        cluster.run("timeline", "--abandon", "2");

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(endOfTheWindow()).isAfter(last.time());
        assertThat(restoredRows("--before", "update t", "--yes")).isEqualTo(99);
    }

    /** The standby is promoted while Tidemark cannot get pg_tde's key, so the file is stored still encrypted. */
    @Test
    void fileThatPgTdeStillEncrypts_needsItsKey() throws Exception {
        assumeTrue(cluster.isEncrypted(), "needs: -Dtidemark.pg_tde");
        lab.primary.stopAtOnce();
        lab.lose(distant);
        cluster.hideKeyRing();
        next.ask().isPrimaryWith(99);
        next.awaitArchiver();
        lab.lose(next);
        assertThat(lab.objects(segment)).singleElement().asString().contains(".tde.");

        cluster.fails(KEYS, "restore", to());
        cluster.showKeyRing();

        assertThat(restoredRows()).isEqualTo(99);
        assertThat(restoredRows("--timeline", "1")).isEqualTo(99);
        assertThat(endOfTheWindow()).isEqualTo(last.time());
        cluster.run("wal", "convert");
        assertThat(restoredRows()).isEqualTo(99);
    }
}
