package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The server's machine was set back to a snapshot, and the server continued from there. So the repository has two histories
 * with the same timeline and the same segment names.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SnapshotRollbackTest {
    private static final long SEED = 17_021;
    private static final Pattern STORED = Pattern.compile("(?m)^ *([0-9A-F]{24}\\.[0-9a-f]{16}): stored first");
    private static final Pattern REFUSED = Pattern.compile("(?m)^ *([0-9A-F]{24}\\.[0-9a-f]{16}): refused");

    private final Cluster cluster;
    private final Ledger before = new Ledger(SEED);
    private Ledger after = before;
    private String common = "";
    private Programs.@Nullable Outcome backup;

    SnapshotRollbackTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void setBack() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(before);
        common = before.last().flushed();
        int snapshot = before.last().number();
        server.stop();
        Path copy = cluster.directory().resolve("snapshot");
        copy(server.dataDirectory(), copy);
        server.start();
        try (Connection session = server.connect()) {
            // Before the rollback, the server writes as many segments as it will write and back up after it.
            for (int segments = 0; segments < 5; segments++) {
                before.write(session, 10);
                Cluster.archiveEverything(session);
            }
        }
        cluster.destroy(server);
        Files.move(copy, server.dataDirectory());
        server.start();
        try (Connection session = server.connect()) {
            after = before.branchAt(snapshot, SEED + 1);
            after.adopt(session);
            after.write(session, 10);
            Cluster.text(session, "SELECT pg_switch_wal()");
            Cluster.await(
                    session, "SELECT failed_count > 0 FROM pg_stat_archiver", "archive-push has refused a segment");
        }
        backup = cluster.startBackup(server).outcome(Duration.ofMinutes(2));
        server.stopAtOnce();
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        Process copying = new ProcessBuilder("cp", "-a", from.toString(), to.toString())
                .inheritIO()
                .start();
        assertThat(copying.waitFor()).isZero();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void latest_isRefused_andEitherHistoryCanBeRestored() throws Exception {
        Programs.Outcome refused = cluster.startRestore("undecided", "--latest").outcome(Duration.ofMinutes(1));

        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(cluster.recovered("first", "--latest", "--branch", name(STORED, refused)))
                .isEqualTo(before.last().state());
        assertThat(cluster.recovered("second", "--latest", "--branch", name(REFUSED, refused)))
                .isEqualTo(after.last().state());
    }

    @Test
    void pointBeforeTheSnapshot_needsNoChoice() throws Exception {
        assertThat(cluster.recovered("common", "--lsn", common)).isIn(before.states());
    }

    /** The segments that this backup needs have names that the repository already uses for the WAL from before the rollback. */
    @Test
    void backup_afterTheRollback_isRefused() {
        assertThat(backup).isNotNull();
        assertThat(backup.exit()).as(backup.said()).isEqualTo(4);
        assertThat(backup.errors()).contains("was not written by the server that was backed up");
    }

    @Test
    void check_failsAndNamesBothHistories() {
        Programs.Outcome checked = cluster.product().run("check", "--json");

        assertThat(checked.exit()).as(checked.said()).isNotZero();
        assertThat(checked.output()).contains("was written twice, from segment");
    }

    /** This test must run last, because it starts a new timeline. */
    @Test
    @Order(Integer.MAX_VALUE)
    void server_promotedAsTheHintSays_archivesAgain_andCanBeRestored() throws Exception {
        PostgresServer server = cluster.serverOn("data");
        Path data = server.dataDirectory();
        Files.writeString(data.resolve("standby.signal"), "");
        server.configure(Map.of("restore_command", "", "primary_conninfo", ""));
        server.start();
        try (Connection session = server.connect()) {
            Cluster.promote(session);
            Cluster.awaitPromotion(session);
            after.write(session, 10);
            Cluster.archiveEverything(session);
        }
        server.stop();

        try (Stream<Path> files = Files.list(data.resolve("pg_wal/archive_status"))) {
            assertThat(files.map(Path::toString)).noneMatch(file -> file.endsWith(".ready"));
        }
        assertThat(cluster.recovered("promoted", "--latest"))
                .isEqualTo(after.last().state());
    }

    private static String name(Pattern branch, Programs.Outcome refused) {
        Matcher line = branch.matcher(refused.errors());
        assertThat(line.find()).as(refused.said()).isTrue();
        return line.group(1);
    }
}
