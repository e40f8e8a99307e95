package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Neither an expiry nor an old index may take away what could be restored. */
@ExtendWith(TestEnvironment.Provided.class)
final class SafeExpiryTest {
    private static final String RULE = "--set=cluster.prod.retention.";

    private final Cluster cluster;
    private final PostgresServer server;
    private final Ledger ledger = new Ledger(71_001);
    private Connection session;

    SafeExpiryTest(TestEnvironment environment) throws SQLException {
        cluster = Cluster.of(environment);
        cluster.initRepositories();
        server = cluster.newServer(Map.of(), "--wal-segsize=1");
        start();
        ledger.create(session);
    }

    private void start() throws SQLException {
        server.start();
        session = server.connect();
    }

    @AfterEach
    void cleanUp() throws SQLException {
        session.close();
        cluster.close();
    }

    private Ledger.Commit write() throws SQLException {
        Ledger.Commit last = ledger.write(session, 3);
        Cluster.archiveEverything(session);
        return last;
    }

    @Test
    void backupAfterAGap_isKeptForTheWindow() throws Exception {
        cluster.backup(server);
        write();
        Files.delete(cluster.lastSegment("local"));
        String afterGap = Cluster.label(cluster.backup(server));
        Ledger.Commit wanted = write();
        write();
        cluster.backup(server);

        String said = cluster.run("expire", RULE + "keep-daily=7", RULE + "window=14d", RULE + "grace=0s")
                .said();

        assertThat(cluster.recovered("copy", "--time", wanted.time())).isEqualTo(wanted.state());
        assertThat(said).containsPattern("kept +" + afterGap);
        Programs.Outcome refused = cluster.product().run("expire", afterGap, RULE + "window=14d");
        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.errors())
                .contains("cluster.prod.retention.window=1d")
                .doesNotContain("--release");
    }

    @Test
    void backupThatIsExpiredByItsLabel_goes_andItsNeighboursRestore() throws Exception {
        List<String> labels = new ArrayList<>();
        List<Ledger.Commit> commits = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            commits.add(write());
            labels.add(Cluster.label(cluster.backup(server)));
        }

        assertThat(cluster.run("expire", labels.get(1)).said()).containsPattern("expired +" + labels.get(1));
        assertThat(cluster.run("expire", RULE + "grace=0s").said()).containsPattern("removed +" + labels.get(1));

        for (int i : List.of(0, 2)) {
            assertThat(cluster.recovered("copy" + i, "--immediate", "--backup", labels.get(i)))
                    .isEqualTo(commits.get(i).state());
        }
        assertThat(cluster.product().run("expire", "20200101T000000Z-0a1b2c").exit())
                .isEqualTo(2);
    }

    @Test
    void backupWithADamagedRecordOfItsOwn_fails_andReplacesNothing() throws Exception {
        Ledger.Commit last = write();
        cluster.backup(server);
        Programs.Running running = cluster.startBackup(
                server, "--read", "connection", "--set=backup.max-rate=8MiB", RULE + "keep-last=1", RULE + "grace=0s");
        Cluster.await(
                session,
                "SELECT count(*) > 0 FROM pg_stat_progress_basebackup WHERE backup_streamed > 0",
                "the backup reads files");
        long sender = Long.parseLong(Cluster.text(session, "SELECT pid FROM pg_stat_progress_basebackup"));
        Signals.send("STOP", sender);
        Damage.walRecord(session, server.dataDirectory());
        Signals.send("CONT", sender);

        Programs.Outcome backup = running.outcome(Duration.ofMinutes(3));

        assertThat(backup.exit()).as(backup.said()).isEqualTo(4);
        assertThat(backup.errors()).contains("was damaged before it reached repository");
        assertThat(cluster.recovered("copy", "--immediate")).isEqualTo(last.state());
    }

    @Test
    void indexOfAnEarlierHistory_changesNoRestore() throws Exception {
        write();
        server.stop();
        Path snapshot = cluster.directory().resolve("snapshot");
        assertThat(Mounts.succeeds("cp", "-a", server.dataDirectory().toString(), snapshot.toString()))
                .isTrue();
        start();
        Cluster.switchSegments(session, 34);
        cluster.backup(server);
        String system = Cluster.text(session, "SELECT system_identifier FROM pg_control_system()");
        cluster.destroy(server);
        Files.move(snapshot, server.dataDirectory());
        ScratchDirectory.delete(cluster.repository("local").resolve("prod").resolve(system));
        start();
        cluster.backup(server);
        Ledger.Commit wanted = write();
        write();
        write();

        assertThat(cluster.recovered("copy", "--time", wanted.time())).isEqualTo(wanted.state());
        cluster.run("verify");
    }

    @Test
    void oldDamagedRecord_isNeverCalledOk_alsoWithoutTheIndex() throws Exception {
        cluster.backup(server);
        Damage.walRecord(session, server.dataDirectory());
        Cluster.switchSegments(session, 130);
        Cluster.archiveEverything(session);
        ScratchDirectory.delete(cluster.repository("local").resolve("prod/index/log"));

        assertThat(cluster.run("info").output()).startsWith("prod: UNKNOWN").contains("not known yet");
        cluster.run("expire", RULE + "keep-last=1");
        assertThat(cluster.run("info").output()).startsWith("prod: FAIL").contains("WAL is corrupt");
    }
}
