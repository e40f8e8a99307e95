package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The main job: the service archives a busy server into a bucket, takes full backups by schedule, and lets old ones expire.
 * Java sees 16 processors, and one backup is killed. At effort 100 these are ten backups of 2 GiB, which takes half an hour.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class ServiceUnderLoadTest {
    private static final long SEED = 33_001;
    private static final int MEBIBYTES = Effort.scaled(48, 2048);
    private static final int BACKUPS = Effort.scaled(1, 10);
    private static final int ROW_BYTES = 1900;
    private static final int ROWS_A_MEBIBYTE = 512;
    private static final String BULK = "SELECT count(*) || ' ' || sum(hashtext(id || md5(content))) FROM bulk";

    /** Pools start their threads and fill their buffers when they need them, up to a limit. */
    private static final int MORE_THREADS = 24;

    private static final int MORE_MEBIBYTES = 64;

    private final Ledger ledger = new Ledger(SEED);
    private final int metricsPort = ChildServer.freePort();
    private final List<Use> uses = new ArrayList<>();
    private final TestEnvironment environment;
    private final Cluster cluster;
    private Programs.Running service;
    private volatile boolean loading = true;

    private record Use(long threads, long mebibytes, long openFiles) {}

    ServiceUnderLoadTest(TestEnvironment environment, S3Servers servers) {
        this.environment = environment;
        cluster = Cluster.of(environment).withOwnProcesses().inBucket("local", servers.minio());
    }

    @AfterEach
    void cleanUp() {
        loading = false;
        cluster.close();
    }

    @Test
    void service_archivesAndTakesBackups_withoutGrowing_andARestoreHasEveryRow() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("archive_timeout", "5s"));
        server.start();
        startService(server);
        String bulk;
        try (Connection session = server.connect()) {
            ledger.create(session);
            fill(session);
            String filled = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            String archived = "SELECT last_archived_wal >= '%s' COLLATE \"C\" FROM pg_stat_archiver".formatted(filled);
            await("the WAL of the rows", () -> Cluster.text(session, archived).equals("t"));
            uses.add(use());
            FutureTask<Void> load = new FutureTask<>(() -> load(server));
            new Thread(load, "load").start();

            schedule();
            for (int backup = 1; backup <= BACKUPS; backup++) {
                if (backup == (BACKUPS + 1) / 2) {
                    killABackup(session);
                }
                int number = backup;
                await("backup " + number, () -> metric("backups_total") == number);
                uses.add(use());
                System.out.println("after backup " + number + ": " + uses.get(number));
            }
            loading = false;
            load.get();
            Cluster.archiveEverything(session);
            System.out.println(Cluster.text(session, "SELECT archived_count FROM pg_stat_archiver") + " segments, "
                    + Cluster.text(session, "SELECT pg_size_pretty(pg_database_size('postgres'))") + ", " + uses);
            assertThat(Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver"))
                    .as(Files.readString(cluster.directory().resolve("log/data.log")))
                    .isEqualTo("0");
            bulk = Cluster.text(session, BULK);
        }

        assertThat(metric("failures_total")).isOne();
        assertThat(metric("success")).isOne();
        assertThat(uses).allSatisfy(use -> {
            assertThat(use.threads()).isLessThanOrEqualTo(uses.get(0).threads() + MORE_THREADS);
            assertThat(use.mebibytes()).isLessThanOrEqualTo(uses.get(0).mebibytes() + MORE_MEBIBYTES);
        });
        server.stop();
        requireRestored(bulk);
        cluster.run("daemon", "stop");
        String log = service.outcome(Duration.ofMinutes(1)).errors();
        assertThat(log)
                .contains("TM-SCH-001", "TM-SCH-002", "TM-SCH-003", "signal 9")
                .doesNotContain("TM-SCH-007");
        String expiry = cluster.run("expire", "--dry-run", "--set", "cluster.prod.retention.keep-last=100")
                .output();
        System.out.println(expiry);
        assertThat(expiry.lines()
                        .filter(line -> line.contains("one of the last 100"))
                        .count())
                .as(expiry)
                .isBetween((long) Math.min(BACKUPS, 2), 4L);
    }

    private void startService(PostgresServer server) throws Exception {
        // Commands and service must agree about the connection, or the service leaves the archiving to the commands.
        change("connection: \"" + cluster.connection(server) + "\"");
        service = atFullSpeed()
                .start(
                        "daemon",
                        "--set=daemon.metrics=127.0.0.1:" + metricsPort,
                        "--set=backup.checkpoint=fast",
                        "--set=cluster.prod.retention.keep-last=2",
                        "--set=cluster.prod.retention.grace=0s");
        await("the service", () -> cluster.run("daemon", "status").output().contains("as a service"));
    }

    /** Other scenarios turn the optimizing compiler off. Without it, gigabytes take many minutes. */
    private Product atFullSpeed() {
        return cluster.product()
                .with(environment
                        .programs()
                        .with(Map.of(
                                "TIDEMARK_KEYS__MEMORY",
                                cluster.directory() + "/state",
                                "TIDEMARK_JAVA_OPTS",
                                "-XX:ActiveProcessorCount=16")));
    }

    private void schedule() throws Exception {
        change("backup: { full-schedule: \"* * * * *\" }");
        Signals.send("HUP", service.process().pid());
    }

    private void change(String ofCluster) throws Exception {
        Path file = cluster.product().configuration();
        Files.writeString(file, Files.readString(file).replace("  prod:\n", "  prod:\n    " + ofCluster + "\n"));
    }

    private void killABackup(Connection session) throws Exception {
        await(
                "a running backup",
                () -> !Cluster.text(session, "SELECT count(*) FROM pg_stat_replication")
                        .equals("0"));
        assertThat(service.process()
                        .children()
                        .filter(ProcessHandle::destroyForcibly)
                        .count())
                .as("processes that take the backup")
                .isOne();
        await("the report of the killed backup", () -> metric("failures_total") == 1);
        assertThat(cluster.run("daemon", "status").output()).contains("signal 9");
        // A reload ends the pause after a failure.
        Signals.send("HUP", service.process().pid());
    }

    /** The rows do not compress, so each segment of their WAL needs several parts of an upload. */
    private static void fill(Connection session) throws SQLException {
        byte[] noise = new byte[2000 * ROW_BYTES];
        new Random(SEED).nextBytes(noise);
        Cluster.execute(session, "CREATE TABLE bulk (id int PRIMARY KEY, content bytea)");
        try (PreparedStatement insert = session.prepareStatement(
                "INSERT INTO bulk SELECT i, substr(?, i %% 2000 * %1$d + 1, %1$d) FROM generate_series(1, %2$d) i"
                        .formatted(ROW_BYTES, MEBIBYTES * ROWS_A_MEBIBYTE))) {
            insert.setBytes(1, noise);
            insert.execute();
        }
    }

    private Void load(PostgresServer server) throws SQLException {
        Random random = new Random(SEED);
        try (Connection session = server.connect()) {
            while (loading) {
                ledger.write(session, 5);
                int first = random.nextInt(MEBIBYTES * ROWS_A_MEBIBYTE);
                Cluster.execute(
                        session,
                        "UPDATE bulk SET content = set_byte(content, 0, %d) WHERE id BETWEEN %d AND %d"
                                .formatted(random.nextInt(256), first, first + 50));
                Cluster.execute(session, "SELECT pg_sleep(0.25)");
            }
        }
        return null;
    }

    private void requireRestored(String bulk) throws Exception {
        Programs.Outcome restore = atFullSpeed()
                .run("restore", "--to", cluster.newDirectory("copy").toString());
        assertThat(restore.exit()).as(restore.said()).isZero();
        PostgresServer restored = cluster.serverOn("copy");
        restored.start();
        try (Connection session = restored.connect()) {
            await(
                    "the recovery",
                    () -> Cluster.text(session, "SELECT pg_is_in_recovery()").equals("f"));
            IntegrityCheck.check(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            assertThat(Cluster.text(session, BULK)).isEqualTo(bulk);
        }
    }

    private void await(String what, Callable<Boolean> done) throws Exception {
        for (int tenths = 0; !done.call(); tenths++) {
            if (!service.process().isAlive() || tenths > 6_000) {
                service.killNow();
                throw new AssertionError("no end of the wait for " + what + "\n"
                        + service.outcome(Duration.ofMinutes(1)).said());
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    /** Returns -1 if the service does not show the metric. */
    private long metric(String name) {
        try (InputStream in = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("tidemark_schedule_" + name + "{"))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElse(-1);
        } catch (IOException noAnswer) {
            return -1;
        }
    }

    private Use use() throws IOException {
        Path process = Path.of("/proc/" + service.process().pid());
        String status = Files.readString(process.resolve("status"));
        try (var open = Files.list(process.resolve("fd"))) {
            return new Use(number(status, "Threads"), number(status, "VmRSS") >> 10, open.count());
        }
    }

    private static long number(String status, String name) {
        return Long.parseLong(status.replaceFirst("(?s).*\n" + name + ":\\s*([0-9]+).*", "$1"));
    }
}
