package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that make room work although no byte is free. */
@ExtendWith(TestEnvironment.Provided.class)
final class FullAtNightTest {
    private static final String[] ONLY_THE_LAST = {
        "--set=cluster.prod.retention.keep-last=1", "--set=cluster.prod.retention.grace=0s"
    };

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(71_002);
    private Cluster cluster;
    private PostgresServer server;
    private Path disk;

    FullAtNightTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @AfterEach
    void cleanUp() throws IOException {
        if (server != null) {
            server.stopAtOnce();
        }
        if (disk != null) {
            Mounts.succeeds("umount", "--lazy", disk.toString());
        }
        cluster.close();
    }

    private void begin(Map<String, String> settings, String... initdb) throws SQLException {
        cluster.initRepositories();
        server = cluster.newServer(settings, initdb);
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
        }
    }

    private void write() throws SQLException {
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
    }

    private long free() throws IOException {
        return Files.getFileStore(disk).getUsableSpace();
    }

    private void leaveFree(long bytes) throws IOException {
        Mounts.resize(disk, Files.getFileStore(disk).getTotalSpace() - free() + bytes);
    }

    private String check(String... more) {
        return cluster.product()
                .run(
                        "check",
                        Stream.concat(
                                        Stream.of(
                                                "--dry-run",
                                                "--set=cluster.prod.connection=" + cluster.connection(server)),
                                        Stream.of(more))
                                .toArray(String[]::new))
                .said();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullRepository_isEmptied_andABackupLeavesRoomForWal(boolean overSftp) throws Exception {
        cluster = Cluster.of(environment);
        disk = Mounts.disk(cluster.repository("local"), 256 << 20);
        try (OpenSsh unused = overSftp ? cluster.overSftp("local") : null) {
            begin(Map.of(), "--wal-segsize=1");
            for (int i = 0; i < 3; i++) {
                cluster.backup(server, "--full");
                write();
            }
            leaveFree(0);
            String seen = cluster.run("info").said() + check();

            assertThat(cluster.run("expire", "--set=cluster.prod.retention.window=14d")
                            .errors())
                    .contains(
                            "has only",
                            "--dry-run",
                            "cluster.prod.retention.window=1d",
                            "cluster.prod.retention.grace=0s");
            assertThat(cluster.run("expire", "--dry-run", "--set=cluster.prod.retention.window=1d", ONLY_THE_LAST[1])
                            .output())
                    .contains("would be deleted");
            cluster.run("expire", ONLY_THE_LAST);

            assertThat(free()).isGreaterThan(3 << 20);
            assertThat(seen).containsSubsequence("[repository-full]", "[repository-full]");
            if (overSftp) {
                stopsBeforeTheLastRoom();
            } else {
                saysHowMuchToFree();
            }
            write();
            assertThat(cluster.recovered("copy")).isEqualTo(ledger.last().state());
        }
    }

    private void stopsBeforeTheLastRoom() throws IOException, SQLException {
        try (Connection session = server.connect()) {
            leaveFree(200 << 20);
            Cluster.execute(
                    session,
                    "CREATE TABLE noise AS SELECT (SELECT string_agg(sha512((i * 32 + j)::text::bytea), '') FROM generate_series(1, 30) j) FROM generate_series(1, 12000) i");
        }
        write();
        leaveFree(22 << 20);
        // With so little memory, packs are small, and the first ones fit.
        Programs.Outcome backup = cluster.product()
                .run(
                        "backup",
                        "--full",
                        "--checkpoint=fast",
                        "--set=limits.memory=64MiB",
                        "--set=cluster.prod.connection=" + cluster.connection(server));
        assertThat(backup.exit()).as(backup.said()).isEqualTo(6);
        assertThat(backup.errors()).contains("stay free for WAL");
        assertThat(free()).isGreaterThan(21 << 20);
    }

    private void saysHowMuchToFree() throws IOException, SQLException {
        cluster.backup(server);
        write();
        ScratchDirectory.delete(disk.resolve("prod/index/reserve"));
        leaveFree(0);
        Programs.Outcome refused = cluster.product().run("expire", ONLY_THE_LAST);
        assertThat(refused.exit()).as(refused.said()).isEqualTo(6);
        assertThat(refused.errors()).contains("free 1 MiB");
        assertThat(free()).isZero();
        leaveFree(1 << 20);
        cluster.run("expire", ONLY_THE_LAST);
    }

    @Test
    void serverWithAFullWalDisk_startsAfterItsWalWasGivenUp_andTheGapIsAFindingUntilTheNextBackup() throws Exception {
        cluster = new Cluster(environment, 17, List.of("local", "other"));
        disk = Mounts.disk(cluster.newDirectory("disk"), 64 << 20);
        begin(
                Map.of("min_wal_size", "2MB", "wal_recycle", "off"),
                "--wal-segsize=1",
                "--waldir=" + disk.resolve("wal"));
        cluster.backup(server);
        write();
        assertThat(check("--set=cluster.prod.objectives.rpo=1s")).contains("the RPO of 1 s is met");
        Path aside = Files.move(cluster.repository("local"), cluster.directory().resolve("aside"));
        fillUntilTheServerStops();
        Path history = cluster.newFile("disk/wal/archive_status/00000009.history.ready", new byte[0]);

        assertThat(cluster.product().run("wal", "give-up").exit())
                .as("without a confirmation")
                .isEqualTo(2);
        assertThat(cluster.run("wal", "give-up", "--yes").said())
                .contains("\"forgotten\"", "lacking   repository \"local\"");

        Files.delete(history);
        server.start();
        Files.move(aside, cluster.repository("local"));
        assertThat(List.of(check(), cluster.run("info").said()))
                .allSatisfy(said -> assertThat(said).containsPattern("FAIL.*\\[wal-given-up]"));
        leaveFree(32 << 20);
        write();
        assertThat(cluster.recovered("whole", "--repository", "other"))
                .isEqualTo(ledger.last().state());
        cluster.backup(server);
        write();
        assertThat(cluster.run("info").said()).doesNotContain("FAIL");
        assertThat(cluster.recovered("copy", "--repository", "local"))
                .isEqualTo(ledger.last().state());
    }

    private void fillUntilTheServerStops() throws IOException, SQLException {
        try (Connection session = server.connect()) {
            Cluster.switchSegments(session, 8);
            ledger.write(session, 5);
            Cluster.execute(session, "CHECKPOINT; SELECT pg_create_physical_replication_slot('forgotten', true)");
            Cluster.switchSegments(session, 2);
            Cluster.execute(session, "CHECKPOINT; SELECT pg_sleep(1.1)");
            leaveFree(0);
            assertThat(cluster.product()
                            .run("info", "--set=cluster.prod.objectives.rpo=1s")
                            .said())
                    .contains("[slot-fills-wal]", "is missed");
            assertThatThrownBy(() -> Cluster.switchSegments(session, 20)).isInstanceOf(SQLException.class);
        }
        server.stopAtOnce();
        leaveFree(0);
    }
}
