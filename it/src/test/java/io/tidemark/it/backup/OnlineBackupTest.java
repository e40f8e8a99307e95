package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.ConcurrentLoad;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Backups of a running server, and everything that can go wrong during one. Afterwards there is either a complete backup or
 * none, and the server holds no resources for it.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OnlineBackupTest {
    private static final long SEED = 17_011;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int KILLS = Effort.scaled(3, 200);
    /** Makes packs of 4 MiB, so that the first ones are stored while the backup runs. */
    private static final String SMALL_PACKS = "limits.memory=16MiB";

    private static final String SLOW = "4MiB";

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private final Random random = new Random(SEED);
    private PostgresServer server;
    private Path running = Path.of("none");

    OnlineBackupTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        server = cluster.serverOn("data");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED + ", " + KILLS + " kills");
        cluster.initRepositories();
        server = cluster.newServer(Map.of("autovacuum", "on"));
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 40);
            Cluster.execute(
                    session,
                    "CREATE TABLE noise (content text); ALTER TABLE noise ALTER COLUMN content SET STORAGE EXTERNAL");
            makeNoise(session);
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void backupUnderLoad_isRestoredToTheLastCommit() throws Exception {
        Programs.Outcome backup;
        try (ConcurrentLoad load = ConcurrentLoad.on(server, ledger, SEED)) {
            backup = cluster.backup(server, "--max-rate", "16MiB");
        }
        assertThat(backup.output()).contains("backup 20");
        try (Connection session = server.connect()) {
            ledger.write(session, 20);
            Cluster.archiveEverything(session);
        }

        assertThat(cluster.recovered(cluster.restore("consistent", "--immediate", "--action", "promote")))
                .isIn(ledger.states());

        PostgresServer latest = cluster.restore("latest", "--latest");
        latest.start();
        try (Connection session = latest.connect()) {
            Cluster.awaitPromotion(session);
            IntegrityCheck.check(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            assertThat(Cluster.text(session, "SHOW archive_mode")).isEqualTo("off");
        }
        cluster.destroy(latest);
    }

    @Test
    @Order(2)
    void backupWhoseWalIsNotArchived_failsWithinItsDeadline() throws Exception {
        long before = manifests();
        archiveCommand("false");
        try {
            Programs.Outcome outcome = cluster.startBackup(server, "--set", "backup.archive-timeout=4s")
                    .outcome(LIMIT);

            assertThat(outcome.exit()).as(outcome.said()).isEqualTo(10);
            assertThat(outcome.errors()).contains("did not arrive in repository \"local\"", "fails");
            assertThat(manifests()).isEqualTo(before);
        } finally {
            archiveCommand(cluster.product().archiveCommand());
        }
    }

    @Test
    @Order(3)
    void backupWhoseSessionIsEnded_failsAtOnceWithoutAManifest() throws Exception {
        long before = manifests();
        Programs.Running backup = slowBackup();
        try (Connection session = server.connect()) {
            Cluster.text(session, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_replication");
        }

        Programs.Outcome outcome = backup.outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(7);
        assertThat(manifests()).isEqualTo(before);
    }

    @Test
    @Order(4)
    void backup_whoseServerCrashes_failsWithoutAManifest_andTheNextSucceeds() throws Exception {
        long before = manifests();
        Programs.Running backup = slowBackup();
        server.stopAtOnce();

        Programs.Outcome outcome = backup.outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(7);
        assertThat(manifests()).isEqualTo(before);
        server.start();
        cluster.backup(server);
        assertThat(manifests()).isEqualTo(before + 1);
    }

    @Test
    @Order(5)
    void backup_killedAtAnyMoment_leavesNoBackup_andFreesTheServer() throws Exception {
        Duration whole = cluster.backup(server, "--set", SMALL_PACKS).took();
        long backups = manifests();
        for (int i = 0; i < KILLS; i++) {
            Programs.Running backup = cluster.startBackup(server, "--set", SMALL_PACKS);
            if (!backup.endsWithin(Duration.ofMillis(random.nextLong(1, whole.toMillis() * 11 / 10)))) {
                backup.killNow();
            }
            Programs.Outcome outcome = backup.outcome(LIMIT);
            // If the command is killed after it has stored the manifest but before it has the answer, the backup
            // exists.
            long now = manifests();
            assertThat(now)
                    .as("backups, exit code %d", outcome.exit())
                    .isBetween(outcome.exit() == 0 ? backups + 1 : backups, backups + 1);
            backups = now;
        }
        awaitNoWalsender();
        cluster.backup(server);
        assertThat(manifests()).isEqualTo(backups + 1);
        Repositories.everyObjectOpens(cluster);
    }

    /**
     * Before {@code expire} deletes the packs of an unfinished backup, it writes the backup's manifest itself. So the backup
     * cannot become visible later. docs/FORMAT.md describes this.
     */
    @Test
    @Order(6)
    void backup_suspendedAndDeclaredAbandoned_doesNotBecomeVisible() throws Exception {
        long before = manifests();
        Programs.Running backup = slowBackup();
        signal(backup, "STOP");
        Repositories.abandon(cluster, running.getFileName().toString());
        // The test may run as root, but the product does not.
        Files.setOwner(running.resolve("manifest"), Files.getOwner(running));
        List<Path> packs = packs(running);
        assertThat(packs).isNotEmpty();
        for (Path pack : packs) {
            Files.delete(pack);
        }
        signal(backup, "CONT");

        Programs.Outcome outcome = backup.outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(9);
        assertThat(outcome.errors()).contains("declared abandoned");
        assertThat(manifests()).isEqualTo(before + 1);
        assertThat(cluster.run("info").output()).doesNotContain(running.getFileName() + "  PostgreSQL");
    }

    @Test
    @Order(7)
    void dryRun_saysWhatItWouldBackUp_andWritesNothing() throws Exception {
        List<Path> before = objectsOfBackups();

        Programs.Outcome outcome = cluster.backup(server, "--dry-run");

        assertThat(outcome.output()).contains("would back up:", "a primary", "PostgreSQL 17");
        assertThat(objectsOfBackups()).hasSameSizeAs(before);
    }

    @Test
    @Order(8)
    void backup_withoutArchiving_isRefusedBeforeItBegins() throws Exception {
        List<Path> before = objectsOfBackups();
        server.stop();
        server.configure(Map.of("archive_mode", "off"));
        server.start();

        Programs.Outcome outcome = cluster.startBackup(server).outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(8);
        assertThat(outcome.errors()).contains("archive_mode is off");
        assertThat(objectsOfBackups()).hasSameSizeAs(before);
    }

    /** Writes data that does not compress and that no backup has, so that packs are filled during a backup. */
    private void makeNoise(Connection session) throws SQLException {
        Cluster.execute(
                session,
                "TRUNCATE noise; INSERT INTO noise SELECT string_agg(md5(i::text || " + random.nextInt(1000)
                        + "), '') FROM generate_series(1, 600000) AS i GROUP BY i % 3000");
    }

    /** Starts a backup that stores some packs and still runs for a while. Its directory is {@link #running}. */
    private Programs.Running slowBackup() throws Exception {
        try (Connection session = server.connect()) {
            makeNoise(session);
        }
        List<Path> before = backups();
        Programs.Running backup = cluster.startBackup(server, "--max-rate", SLOW, "--set", SMALL_PACKS);
        for (int twentieths = 0; !hasPacks(before); twentieths++) {
            if (twentieths > 2_400 || backup.endsWithin(Duration.ZERO)) {
                throw new AssertionError(
                        "the backup put no pack: " + backup.outcome(LIMIT).said());
            }
            LockSupport.parkNanos(50_000_000);
        }
        return backup;
    }

    private boolean hasPacks(List<Path> before) throws IOException {
        for (Path backup : backups()) {
            if (!before.contains(backup)) {
                running = backup;
                return !packs(backup).isEmpty();
            }
        }
        return false;
    }

    /** Returns the directories of all backups, including those that failed. */
    private List<Path> backups() throws IOException {
        Path system;
        // A walk of the whole repository would meet temporary files that vanish, and copies of pg_tde's key files.
        try (Stream<Path> all = Files.list(cluster.repository("local").resolve("prod"))) {
            system = all.filter(path -> path.getFileName().toString().matches("[0-9]+"))
                    .findFirst()
                    .orElse(null);
        }
        if (system == null || !Files.isDirectory(system.resolve("backup"))) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(system.resolve("backup"))) {
            return all.toList();
        }
    }

    private static List<Path> packs(Path backup) throws IOException {
        return files(backup, "[0-9]{8}").stream()
                .filter(file -> file.toString().contains("/pack/"))
                .toList();
    }

    private List<Path> objectsOfBackups() throws IOException {
        return files(cluster.repository("local"), ".*").stream()
                .filter(file -> file.toString().contains("/backup/"))
                .toList();
    }

    private static List<Path> files(Path directory, String name) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> file.getFileName().toString().matches(name)
                            && !file.toString().contains("/intent/")
                            && !file.toString().contains("/.tmp/"))
                    .toList();
        }
    }

    private static void signal(Programs.Running running, String signal) throws Exception {
        List<ProcessHandle> all = Stream.concat(
                        running.process().descendants(),
                        Stream.of(running.process().toHandle()))
                .toList();
        for (ProcessHandle process : all) {
            Signals.send(signal, process.pid());
        }
    }

    private void archiveCommand(String command) throws SQLException {
        server.configure(Map.of("archive_command", command));
        try (Connection session = server.connect()) {
            Cluster.text(session, "SELECT pg_reload_conf()");
        }
    }

    private void awaitNoWalsender() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.await(session, "SELECT count(*) = 0 FROM pg_stat_replication", "no walsender is left");
        }
    }

    private long manifests() throws IOException {
        return files(cluster.repository("local"), "manifest").size();
    }
}
