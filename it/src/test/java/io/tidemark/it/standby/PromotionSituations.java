package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.child.ProcessSearch;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.standby.FailoverLab.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The steps of the situations that {@link PromotionTest} lists. */
final class PromotionSituations {
    private static final String STRICT = "%r";
    private static final String LENIENT = "%r --standby";
    private static final int REFUSED = 8;

    private PromotionSituations() {}

    static void reportHoldsReplay(FailoverLab lab, String words) throws Exception {
        Node b = lab.standby(words);
        b.cutOff();
        lab.rows(1);
        lab.archive();
        b.isStandbyWith(1);
        lab.receive();
        try (Connection report = b.server().connect()) {
            report.setAutoCommit(false);
            Cluster.execute(report, "TABLE report");
            lab.sql("TRUNCATE report");
            b.awaitAPoll();
            lab.sql("INSERT INTO t SELECT generate_series(1, 50000)");
            lab.archive();
            lab.primary.stopAtOnce();
            b.ask();
        }
        b.isPrimaryWith(50_001);
    }

    static void refusalThenStream(FailoverLab lab) throws Exception {
        Node b = lab.behind(STRICT);
        assertThat(b.promote(REFUSED)).contains("cannot be read", " --force` gives");
        b.ask().waitsWith(1);
        assertThat(b.run("check", "--dry-run").said()).containsPattern("FAIL.*\\[promotion-waits]");
        b.restart();
        assertThat(b.server().dataDirectory().resolve("pg_wal")).isDirectoryNotContaining("glob:**/00000002*");
        assertThat(b.run("check", "--dry-run").said()).doesNotContain("promotion-waits");
        lab.primary.start();
        lab.rows(1);
        b.standby.follow(lab.primary);
        lab.storeBack();
        b.isStandbyWith(4);
        lab.primary.stopAtOnce();
        assertThat(b.promote(0)).contains("with every commit");
        b.isPrimaryWith(4);
        assertThat(b.promote(REFUSED)).contains("is a primary already");
    }

    static void synchronousStandbyReconnects(FailoverLab lab) throws Exception {
        lab.configure("patience: 2s", "patience: 5m");
        Node b = lab.standby("");
        new Standby(lab.cluster, lab.primary).set("synchronous_standby_names", "*");
        lab.storeAway();
        reconnect(lab, b);
        assertThat(b.log()).contains("TM-ARC-015");
        b.restart();
        lab.useRoleWithoutPrivileges();
        reconnect(lab, b);
        lab.configure("repository:", "repository: [");
        reconnect(lab, b);
        b.isStandbyWith(3);
    }

    private static void reconnect(FailoverLab lab, Node node) throws SQLException {
        lab.sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_replication");
        node.standby.follow(lab.primary);
        lab.rows(1);
    }

    static void gapThatItHas(FailoverLab lab) throws Exception {
        lab.configure("patience: 2s", "patience: 5m");
        Node b = lab.standby(STRICT);
        b.standby.set("recovery_min_apply_delay", "1h");
        for (int i = 0; i < 2; i++) {
            lab.rows(1);
            lab.archive();
            Files.delete(lab.cluster.lastSegment("local"));
        }
        lab.rows(1);
        lab.archive();
        lab.rows(1);
        b.awaitReceipt();
        lab.primary.stopAtOnce();
        b.restart();
        b.ask().isPrimaryWith(4);
    }

    static void gapThatItLacks(FailoverLab lab) throws Exception {
        Node b = lab.standby(LENIENT);
        b.cutOff();
        b.pause();
        lab.rows(1);
        lab.archive();
        Files.delete(lab.cluster.lastSegment("local"));
        lab.rows(2);
        lab.archive();
        lab.primary.stopAtOnce();
        b.promote(REFUSED, "--standby", "--timeout", "1s");
        assertThat(b.value("SELECT pg_is_wal_replay_paused()"))
                .as("the pause is back")
                .isEqualTo("t");
        b.ask().waitsWith(0);
        assertThat(b.promote(0, "--force", "--timeout", "1s")).contains("given up", "which cannot be read");
        b.isPrimaryWith(0);
    }

    static void damage(FailoverLab lab) throws Exception {
        lab.configure("start: never", "start: auto");
        Node b = lab.behind(LENIENT);
        Path segment = lab.cluster.lastSegment("local");
        byte[] sound = Files.readAllBytes(segment);
        byte[] damaged = sound.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(segment, damaged);
        lab.storeBack();
        b.ask().waitsWith(1);
        new ProcessSearch(List.of("daemon", lab.cluster.directory() + "/standby.yaml")).kill();
        b.standby.sql("SELECT pg_sleep(3)");
        Files.write(segment, sound);
        b.isPrimaryWith(3);
    }

    static void optionalRepositoryAndLastCheckpoint(FailoverLab lab) throws Exception {
        lab.configure(
                "repository:\n",
                "repository:\n  far: { directory: " + lab.cluster.directory() + "/gone, required: false }\n");
        Node b = lab.standby(STRICT);
        delayInOwnSegment(lab, b);
        lab.primary.stop();
        b.ask().isPrimaryWith(1);
    }

    static void oneOfTwoRepositoriesIsAway(FailoverLab lab) throws Exception {
        lab.configure("repository:\n", "repository:\n  far: { directory: " + lab.cluster.directory() + "/gone }\n");
        Node b = lab.standby(STRICT);
        b.cutOff();
        lab.receive();
        lab.rows(2);
        lab.primary.stopAtOnce();
        assertThat(b.promote(0, "--standby")).contains("given up  repository \"far\" cannot be read");
        b.isPrimaryWith(2);
    }

    /** The request arrives after a call has answered, and before the server has reached the end of its WAL. */
    static void requestJustAfterAnAnswer(FailoverLab lab) throws Exception {
        Node b = lab.standby(
                LENIENT
                        + "; code=$?; case %f in *.history) ;; *) mv now promote 2>/dev/null && kill -USR1 $(head -1 postmaster.pid) && sleep 1;; esac; exit $code");
        b.cutOff();
        lab.receive();
        lab.rows(3);
        lab.primary.stopAtOnce();
        Files.createFile(b.server().dataDirectory().resolve("now"));
        b.waitsWith(0);
        assertThat(b.promote(0, "--force")).contains("given up", "has 3 commits");
        b.isPrimaryWith(0);
    }

    static void demotedLeader(FailoverLab lab) throws Exception {
        lab.rows(1);
        lab.primary.stop();
        lab.storeAway();
        Node a = lab.start(lab.primary, LENIENT);
        a.promote(0, "--standby", "--prepare-only");
        a.isStandbyWith(1);
        a.ask().isPrimaryWith(1);
    }

    static void secondStandbyInAPartition(FailoverLab lab) throws Exception {
        Node b = lab.standby(LENIENT);
        Node c = lab.standby(LENIENT);
        lab.archive();
        lab.receive();
        c.cutOff();
        b.cutOff();
        b.standby.set("archive_command", "");
        lab.rows(1);
        b.ask().isPrimaryWith(1);
        lab.rows(5);
        c.awaitAPoll();
        c.isStandbyWith(0);
        lab.primary.stopAtOnce();
        c.standby.set("wal_retrieve_retry_interval", "1s");
        c.standby.follow(b.server());
        b.server().stopAtOnce();
        // The commits of the timeline that it has left are not its own.
        c.promote(0, "--prepare-only");
        c.ask().isPrimaryWith(1);
        b.server().start();
    }

    static void pastTheFork(FailoverLab lab) throws Exception {
        Node c = missesAFailover(lab, 2);
        assertThat(c.promote(REFUSED, "--standby")).contains("on timeline 2, which this standby cannot follow");
        lab.storeAway();
        c.ask().waitsWith(2);
        lab.storeBack();
        c.isPrimaryWith(2);
        assertThat(c.value("SELECT pg_walfile_name(pg_current_wal_lsn())")).startsWith("00000003");
    }

    static void pastTheForkWhileARepositoryIsAway(FailoverLab lab) throws Exception {
        Node c = missesAFailover(lab, 2);
        lab.configure("repository:\n", "repository:\n  far: { directory: " + lab.cluster.directory() + "/gone }\n");
        assertThat(c.promote(REFUSED, "--standby")).contains("which this standby cannot follow");
        assertThat(c.promote(0, "--force")).contains("\"far\" cannot be read", "which this standby cannot follow");
    }

    static void damagedHistory(FailoverLab lab) throws Exception {
        Node c = missesAFailover(lab, 0);
        try (Stream<Path> files = Files.walk(lab.cluster.repository("local"))) {
            Files.write(
                    files.filter(file -> file.endsWith("00000002.history"))
                            .findAny()
                            .orElseThrow(),
                    new byte[200]);
        }
        assertThat(c.promote(REFUSED, "--standby", "--prepare-only"))
                .contains("timeline 2, whose history cannot be read");
    }

    /** Returns a paused standby that has this many rows more than the one that was promoted. */
    private static Node missesAFailover(FailoverLab lab, int rows) throws Exception {
        Node b = lab.standby(STRICT);
        Node c = lab.standby(STRICT);
        b.cutOff();
        lab.rows(rows);
        c.isStandbyWith(rows);
        c.pause();
        lab.primary.stopAtOnce();
        b.ask().isPrimaryWith(0);
        try (Connection session = b.server().connect()) {
            Cluster.archiveEverything(session);
        }
        return c;
    }

    static void commitDuringThePromotion(FailoverLab lab) throws Exception {
        Node b = lab.standby(STRICT);
        Path held = b.server().dataDirectory().resolve("held");
        b.standby.set("recovery_end_command", "touch held; while [ -e held ]; do sleep 0.1; done");
        CompletableFuture<String> said = CompletableFuture.supplyAsync(() -> b.promote(4));
        Cluster.await(b.server(), () -> Files.exists(held), "its replay has ended");
        lab.rows(1);
        lab.archive();
        Files.delete(held);
        assertThat(said.get()).contains("is promoted, but", "has 1 commit after");
        b.isPrimaryWith(0);
    }

    static void delayThatTheRoleCannotLift(FailoverLab lab) throws Exception {
        lab.useRoleWithoutPrivileges();
        Node b = endsReplayEarly(lab);
        assertThat(b.run("promote").said()).contains("is not promoted", "as a superuser");
        assertThat(b.promote(0, "--force")).contains("given up", "has 2 commits");
        b.isPrimaryWith(1);
    }

    static void workInTheDataDirectory(FailoverLab lab) throws Exception {
        Node b = lab.standby(STRICT);
        b.cutOff();
        lab.receive();
        lab.rows(10);
        lab.storeAway();
        Files.delete(Files.createFile(b.server().dataDirectory().resolve("notes.txt")));
        b.awaitAPoll();
        lab.storeBack();
        b.standby.sql("ALTER SYSTEM RESET synchronous_standby_names");
        b.ask().isPrimaryWith(10);
    }

    /** Only a server with pg_tde needs the key. It has it in its memory, and could not start again. */
    static void principalKeyIsAway(FailoverLab lab, int missed) throws Exception {
        Node b = lab.standby(LENIENT);
        lab.receive();
        lab.rows(1);
        b.isStandbyWith(1);
        b.cutOff();
        lab.rows(missed);
        lab.primary.stopAtOnce();
        if (lab.cluster.isEncrypted()) {
            lab.cluster.hideKeyRing();
        }
        b.ask();
        if (lab.cluster.isEncrypted() && missed > 0) {
            b.waitsWith(1);
            lab.cluster.showKeyRing();
        }
        b.isPrimaryWith(1 + missed);
    }

    /** The server takes the request, and removes the file "promote", before it asks the archive. */
    static void silentStreamAndStoreAway(FailoverLab lab) throws Exception {
        Node b = lab.standby("");
        lab.receive();
        lab.silence();
        lab.rows(2);
        lab.archive();
        lab.rows(1);
        lab.storeAway();
        b.ask().waitsWith(0);
        lab.storeBack();
        b.isPrimaryWith(3);
    }

    static void silentStreamAndPlainRole(FailoverLab lab) throws Exception {
        lab.useRoleWithoutPrivileges();
        Node b = lab.standby("");
        String advice = b.run("check", "--dry-run").said();
        assertThat(advice).contains("restore_command has no %r");
        lab.sql(Pattern.compile("GRANT [^\n]*pg_wal_replay_resume[^;]*")
                .matcher(advice)
                .results()
                .findFirst()
                .orElseThrow()
                .group());
        b.standby.follow(lab.primary);
        assertThat(b.run("check", "--dry-run").said()).doesNotContain("pg_wal_replay_resume");
        lab.receive();
        lab.silence();
        lab.rows(3);
        b.promote(0, "--prepare-only");
        b.isStandbyWith(3);
        assertThat(b.promote(0, "--json")).contains("\"promoted\":true", "\"givenUp\":[]");
        b.isPrimaryWith(3);
    }

    static void serverThatCannotBeAsked(FailoverLab lab) throws Exception {
        lab.configure("user=postgres", "user=unknown");
        Node b = lab.behind("");
        b.waitsWith(1);
        lab.primary.start();
        b.standby.follow(lab.primary);
        lab.storeBack();
        lab.receive();
        lab.silence();
        lab.rows(2);
        b.ask().isPrimaryWith(5);
    }

    static void brokenConfigurationAndCrash(FailoverLab lab) throws Exception {
        Node b = lab.behind(STRICT);
        b.ask().waitsWith(1);
        b.server().stopAtOnce();
        lab.configure("repository:", "repository: [");
        b.server().start();
        b.waitsWith(1);
        b.ask().waitsWith(1);
        lab.configure("repository: [", "repository:");
        lab.storeBack();
        b.isPrimaryWith(3);
    }

    static void pausedAndDelayed(FailoverLab lab) throws Exception {
        Node b = endsReplayEarly(lab);
        b.standby.sql("SELECT pg_wal_replay_pause()");
        assertThat(b.promote(0)).contains("the delay is lifted", "the pause is lifted");
        b.isPrimaryWith(3);
        assertThat(b.value("SHOW recovery_min_apply_delay")).isEqualTo("1h");
    }

    /** Both signs of a promotion are needed here: the request is taken, and the last call has zeros for %r. */
    static void replayEndsEarly(FailoverLab lab) throws Exception {
        Node b = endsReplayEarly(lab);
        b.ask().waitsWith(1);
        assertThatThrownBy(() -> b.value("SELECT pg_wal_replay_resume() WHERE NOT pg_is_wal_replay_paused()"))
                .hasFieldOrPropertyWithValue("SQLState", "55000");
        assertThat(b.promote(REFUSED)).contains("has 2 commits", "restart the standby");
        b.restart();
        assertThat(b.server().dataDirectory().resolve("pg_wal")).isDirectoryNotContaining("glob:**/00000002*");
        b.promote(0);
        b.isPrimaryWith(3);
    }

    static void primaryStillWrites(FailoverLab lab) throws Exception {
        Node b = endsReplayEarly(lab);
        b.ask().waitsWith(1);
        lab.rows(1);
        lab.archive();
        b.isPrimaryWith(1);
        assertThat(b.log()).contains("TM-ARC-059");
    }

    private static Node endsReplayEarly(FailoverLab lab) throws Exception {
        Node b = lab.standby(LENIENT);
        delayInOwnSegment(lab, b);
        for (int i = 0; i < 2; i++) {
            lab.rows(1);
            lab.archive();
        }
        return b;
    }

    /** A promotion of this standby replays the rest of its own file, and asks for no more. */
    private static void delayInOwnSegment(FailoverLab lab, Node node) throws SQLException {
        node.standby.set("recovery_min_apply_delay", "1h");
        lab.rows(1);
        node.awaitReceipt();
        node.restart();
        node.awaitEvent("RecoveryApplyDelay");
    }

    static void recoveryTarget(FailoverLab lab) throws Exception {
        Node b = lab.standby(STRICT);
        b.standby.set("recovery_target_name", "here");
        b.server().stop();
        lab.rows(1);
        lab.sql("SELECT pg_create_restore_point('here')");
        lab.rows(1);
        lab.archive();
        b.server().start();
        b.awaitEvent("RecoveryPause");
        assertThat(b.promote(REFUSED)).contains("recovery target");
        b.isStandbyWith(1);
        b.ask().isPrimaryWith(1);
    }

    /** Patroni requests the promotion only after its script has agreed. From then on no call may wait, whatever happens. */
    static void preparedUnderPatroni(FailoverLab lab) throws Exception {
        Node b = lab.behind(STRICT);
        Files.createFile(b.server().dataDirectory().resolve("patroni.dynamic.json"));
        b.promote(REFUSED, "--prepare-only");
        lab.storeBack();
        b.promote(0, "--prepare-only");
        lab.storeAway();
        b.ask().isPrimaryWith(3);
    }
}
