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
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two copies are promoted to timeline 2 while they do not archive, so neither offers its history file. Then each archives in turn. */
@ExtendWith(TestEnvironment.Provided.class)
final class SameTimelineTwiceTest {
    private static final Pattern STORED = Pattern.compile("(00000002\\.history\\.[0-9a-f]{16}): stored first");

    private final Cluster cluster;

    SameTimelineTwiceTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).warningOnlyOf("TM-ARC-", "another timeline 2");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void secondCopy_isRefusedThoughItsSegmentsContinue_untilItIsPromotedAsTheHintSays() throws Exception {
        Ledger origin = new Ledger(106);
        cluster.initRepositories();
        cluster.giveDirectory();
        cluster.destroy(cluster.newServerWith(origin));
        PostgresServer second = promoted("second", "--xid", origin.commit(60).xid());
        PostgresServer first = promoted("first");
        Ledger ofFirst = origin.branchAt(80, 1);
        String last;
        try (Connection session = archiving(first)) {
            ofFirst.adopt(session);
            cluster.backup(first);
            ofFirst.write(session, 5);
            Cluster.archiveEverything(session);
            last = Cluster.text(session, "SELECT last_archived_wal FROM pg_stat_archiver");
        }
        cluster.destroy(first);
        List<Path> before = ofTimelineTwo();
        goPast(second, last);
        Files.move(second.dataDirectory(), cluster.directory().resolve("data"));
        PostgresServer server = cluster.serverOn("data");

        Ledger ofSecond = origin.branchAt(60, 2);
        try (Connection session = archiving(server)) {
            assertThat(cluster.product()
                            .run("check", "--dry-run", connection(server))
                            .said())
                    .containsPattern("FAIL.*another timeline 2");
            ofSecond.adopt(session);
            ofSecond.write(session, 5);
            Cluster.text(session, "SELECT pg_switch_wal()");
            Cluster.await(
                    session, "SELECT failed_count + archived_count > 0 FROM pg_stat_archiver", "a segment is offered");
        }
        assertThat(ofTimelineTwo()).isEqualTo(before);
        assertThat(cluster.fails(4, "backup", "--checkpoint=fast", connection(server)))
                .contains("standby.signal");
        assertThat(cluster.fails(4, "receive", connection(server))).contains("another timeline 2");

        server.stopAtOnce();
        Files.writeString(server.dataDirectory().resolve("standby.signal"), "");
        Files.writeString(
                server.dataDirectory().resolve("postgresql.auto.conf"),
                Files.readString(server.dataDirectory().resolve("postgresql.auto.conf")) + "restore_command = ''\n");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.promote(session);
            Programs.Running receiver = cluster.start("receive", connection(server));
            Cluster.await(
                    session,
                    "SELECT count(*) > 0 FROM pg_stat_replication WHERE flush_lsn >= pg_current_wal_flush_lsn()",
                    "all WAL is streamed");
            assertThat(pieces()).isNotEmpty().noneMatch(piece -> piece.contains("/stream/00000002"));
            receiver.process().destroyForcibly().waitFor();
            Cluster.await(
                    session, "SELECT count(*) = 0 FROM pg_replication_slots WHERE active", "the receiver is gone");
            Cluster.execute(session, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            cluster.backup(server);
            ofSecond.write(session, 5);
            Cluster.archiveEverything(session);
        }

        assertThat(ofTimelineTwo()).isEqualTo(before);
        assertThat(cluster.product().run("check", connection(server)).said()).doesNotContainPattern("(?m)^FAIL");
        assertThat(cluster.recovered("latest")).isEqualTo(ofSecond.last().state());
        Programs.Outcome asked =
                cluster.product().run("restore", "--dry-run", "--to", cluster.directory() + "/x", "--timeline", "2");
        Matcher branch = STORED.matcher(asked.said());
        assertThat(branch.find()).as(asked.said()).isTrue();
        assertThat(cluster.recovered("earlier", "--timeline", "2", "--branch", branch.group(1)))
                .isEqualTo(ofFirst.last().state());
    }

    private String connection(PostgresServer server) {
        return "--set=cluster.prod.connection=" + cluster.connection(server);
    }

    private PostgresServer promoted(String name, String... target) throws SQLException {
        PostgresServer copy = cluster.restore(name, target);
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
        }
        return copy;
    }

    /** Writes WAL until the name of the server's segment is free in the repository, and stops the server. */
    private static void goPast(PostgresServer server, String segment) throws SQLException {
        try (Connection session = server.connect()) {
            while (Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_insert_lsn())")
                            .compareTo(segment)
                    <= 0) {
                Cluster.switchSegments(session, 1);
            }
            Cluster.execute(session, "CHECKPOINT");
            Cluster.execute(session, "CHECKPOINT");
        }
        server.stop();
    }

    private Connection archiving(PostgresServer server) throws SQLException, IOException {
        server.stop();
        Path file = server.dataDirectory().resolve("postgresql.auto.conf");
        Files.writeString(file, Files.readString(file).replaceAll("(?m)^archive_(mode|command) .*\n", ""));
        server.configure(Map.of("archive_mode", "on", "wal_keep_size", "100MB"));
        server.start();
        return server.connect();
    }

    private List<String> pieces() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.map(Path::toString)
                    .filter(file -> file.contains("/stream/"))
                    .toList();
        }
    }

    private List<Path> ofTimelineTwo() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(file -> file.toString().matches(".*/wal/00000002/.*/[0-9A-F]{24}"))
                    .sorted()
                    .toList();
        }
    }
}
