package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The daemon takes backups by its schedule, and is killed or stopped during one. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ScheduledBackupTest {
    private static final long SEED = 23_001;
    /** A schedule whose last date has always been missed, and whose next one is far away. */
    private static final String YEARLY = "cluster.prod.backup.schedule=0 0 1 1 *";

    private final Cluster cluster;

    ScheduledBackupTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void daemonKilledDuringABackup_repeatsItOnce_whenItRunsAgain() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        Ledger ledger = new Ledger(SEED);
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 30);
        }
        // With this limit, the backup takes long enough for the test to see it.
        Programs.Running service = startService(server, "backup.max-rate=2MiB");
        Cluster.await(server, () -> count("/intent/") == 1, "a backup has begun");

        ProcessHandle job = service.process().children().findFirst().orElseThrow();
        assertThat(cluster.killDaemons()).isPositive();
        Cluster.await(server, () -> hasEnded(job), "the backup's process has followed the service");
        assertThat(count("/manifest")).isZero();
        startService(server, "backup.max-rate=1GiB");
        Cluster.await(server, () -> taken(server) == 1, "the service has taken the backup");
        cluster.killDaemons();
        startService(server, "backup.max-rate=1GiB");
        Cluster.await(server, () -> schedule() != null, "the service answers");

        assertThat(count("/manifest")).isEqualTo(1);
        assertThat(schedule().get("next").getAsString()).contains("-01-01T00:00:00");
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.recovered("copy", "--latest"))
                .isEqualTo(ledger.last().state());
        assertThat(count("/manifest")).isEqualTo(1);
        server.stop();
    }

    @Test
    void daemonStoppedDuringABackup_leavesNoProcess_andABrokenFileDoesNotStopItsBackups(TestEnvironment environment)
            throws Exception {
        try (Cluster other = Cluster.of(environment)) {
            other.initRepositories();
            PostgresServer server = other.newServer(Map.of("archive_command", "false"));
            server.start();
            Programs.Running service = startService(other, server, "backup.max-rate=1MiB");
            Cluster.await(server, () -> other.run("daemon", "status").output().contains("as a service"), "a service");
            Files.writeString(other.product().configuration(), "no: [setting");

            try (Connection session = server.connect()) {
                Cluster.await(session, "SELECT count(*) > 0 FROM pg_stat_replication", "a backup has begun");
            }
            ProcessHandle job = service.process().children().findFirst().orElseThrow();
            service.process().destroy();

            Programs.Outcome ended = service.outcome(Duration.ofMinutes(1));
            assertThat(ended.exit()).as(ended.said()).isZero();
            assertThat(ended.errors()).doesNotContain("TM-SCH-002", "TM-SCH-003");
            assertThat(hasEnded(job)).isTrue();
        }
    }

    /** A process that has ended has no command line, even if nobody has waited for it yet. */
    private static boolean hasEnded(ProcessHandle process) {
        try {
            return Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline")).length == 0;
        } catch (IOException gone) {
            return true;
        }
    }

    private Programs.Running startService(PostgresServer server, String rate) {
        return startService(cluster, server, rate);
    }

    private static Programs.Running startService(Cluster cluster, PostgresServer server, String rate) {
        return cluster.start(
                "daemon",
                "--set",
                "daemon.metrics=off",
                "--set",
                YEARLY,
                "--set",
                "backup.checkpoint=fast",
                "--set",
                rate,
                "--set",
                "cluster.prod.connection=" + cluster.connection(server));
    }

    private JsonObject schedule() {
        Programs.Outcome asked = cluster.product().run("daemon", "status", "--json");
        // The question may reach a daemon that is just ending.
        if (asked.errors().contains("does not answer") || asked.errors().contains("the daemon ends")) {
            return null;
        }
        assertThat(asked.exit()).as(asked.said()).isZero();
        JsonObject status = JsonParser.parseString(asked.output()).getAsJsonObject();
        if (!status.get("running").getAsBoolean()) {
            return null;
        }
        JsonElement schedule =
                status.getAsJsonArray("clusters").get(0).getAsJsonObject().get("schedule");
        return schedule == null || schedule.isJsonNull() ? null : schedule.getAsJsonObject();
    }

    private int taken(PostgresServer server) {
        JsonObject schedule = schedule();
        if (schedule != null && !schedule.get("lastFailureMessage").isJsonNull()) {
            throw new AssertionError("the backup failed: " + schedule);
        }
        return schedule == null ? 0 : schedule.get("taken").getAsInt();
    }

    /** Counts the objects of backups whose path contains this text. */
    private long count(String part) {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains("/backup/"))
                    .filter(file -> file.toString().contains(part))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
