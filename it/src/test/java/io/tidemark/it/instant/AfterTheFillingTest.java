package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.filling.FillingStatus.State;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The server's processes let go of {@code tidemark-fs} without a restart. With {@code -Dtidemark.pg_tde} the server is encrypted. */
final class AfterTheFillingTest extends Copies {
    private static final String ORDINARY = "is an ordinary data directory";
    private static final String IO_WORKERS =
            "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'io worker' AND pid IN (%s)";

    AfterTheFillingTest(TestEnvironment environment) {
        super(
                System.getProperty("tidemark.pg_tde") == null
                        ? new Cluster(environment, 18, List.of("local"))
                        : Cluster.encrypted(environment));
    }

    @Test
    void ioWorkers_areRestarted_andTheOtherProcessesAreNamed_untilThePrintedCommandsHaveClosedTheirFiles()
            throws Exception {
        Instance copy = copy();
        ProcessHandle fileSystem = Fuse.fileSystem(copy.data()).orElseThrow();
        String started = copy.one("SELECT pg_postmaster_start_time()");
        String databases = copy.one("SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database");
        String workers = copy.one(
                "SELECT coalesce(string_agg(pid::text, ','), '0') FROM pg_stat_activity WHERE backend_type = 'io worker'");
        String before = copy.one(IO_WORKERS.formatted(workers));
        try (Connection pooled = copy.server().connect()) {
            assertThat(text(pooled, "SELECT count(owner) FROM accounts")).isEqualTo("60000");
            String session = text(pooled, "SELECT pg_backend_pid()");

            String said = copy.filling("--fill", "--wait");

            assertThat(said).contains("process " + session + " (postgres: ").doesNotContain(ORDINARY, "io worker");
            assertThat(copy.filling("--json")).contains("\"finished\"", session);
            if (cluster.major() >= 18) {
                assertThat(copy.one(IO_WORKERS.formatted(workers))).isNotEqualTo(before);
            }
            assertThat(copy.one("SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database"))
                    .isEqualTo(databases);

            copy.run(said.lines().filter(line -> line.contains(" DATABASE ")).toArray(String[]::new));

            assertThat(copy.filling()).contains(ORDINARY);
            Cluster.await(
                    copy.server(),
                    () -> !Fuse.processesIn(copy.data()).contains(fileSystem),
                    "the file system ends with its last file");
            execute(pooled, "SELECT count(owner) FROM accounts");
        }
        Shop.requireTransfers(copy.server(), 20);
        assertThat(copy.one("SELECT pg_postmaster_start_time()")).isEqualTo(started);
    }

    @Test
    void ioWorkers_thatAnEarlierReleaseHasLeft_areRestartedByThePrintedCommand() throws Exception {
        assumeTrue(cluster.major() >= 18, "needs: PostgreSQL 18");
        Instance copy = copy();
        assertThat(copy.one("SELECT count(owner) FROM accounts")).isEqualTo("60000");
        String last = copy.one("SELECT pg_relation_filenode('dropped')");
        shell(copy, "find mount/base -type f ! -name " + last + " -exec cat {} + >/dev/null");
        List<ProcessHandle> filler =
                Fuse.fileSystem(copy.data()).orElseThrow().descendants().toList();
        for (ProcessHandle process : filler) {
            Signals.send("STOP", process.pid());
        }
        copy.run("DROP TABLE dropped");
        Cluster.await(copy.server(), () -> copy.status().state() == State.ENDING, "the exchange");
        // The filler of Tidemark 1.3.0 ends like this.
        assertThat(Mounts.succeeds("fusermount3", "-uz", copy.own("mount").toString()))
                .isTrue();
        shell(copy, "rm -rf \"$PWD\"");
        filler.forEach(ProcessHandle::destroyForcibly);

        assertThat(copy.filling()).contains("io worker", "--continue").doesNotContain(ORDINARY);
        assertThat(copy.filling("--continue")).doesNotContain("io worker", "--continue");
        Shop.requireTransfers(copy.server(), 20);
    }

    private void shell(Instance copy, String script) {
        Programs.Outcome outcome =
                cluster.programs().run(List.of("sh", "-c", script), copy.own(""), Duration.ofMinutes(2));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
    }

    @Test
    void newSessions_surviveTheEndOfTheFileSystem() throws Exception {
        Instance copy = copy();
        ProcessHandle fileSystem = Fuse.fileSystem(copy.data()).orElseThrow();
        assertThat(copy.one("SELECT count(owner) FROM accounts")).isEqualTo("60000");
        copy.finish();

        fileSystem.destroyForcibly();
        Cluster.await(
                copy.server(), () -> !Fuse.processesIn(copy.data()).contains(fileSystem), "the file system has ended");

        for (int session = 0; session < 5; session++) {
            assertThat(copy.one("SELECT count(owner) FROM accounts")).isEqualTo("60000");
        }
    }
}
