package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * PostgreSQL as the first process of a container. It becomes the parent of processes that a command left behind. If such a
 * process ends with another exit code than 0 or 1, PostgreSQL restarts all sessions. A killed background daemon must not cause
 * that.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class FirstProcessTest {
    private static final List<String> FIRST_PROCESS =
            List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");

    private final TestEnvironment environment;
    private final Cluster cluster;

    FirstProcessTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment).withOwnProcesses();
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void killedDaemonOrArchiver_doesNotRestartSessions_ifPostgresIsTheFirstProcess() throws Exception {
        assumeTrue(isPermitted(), "needs: unshare --pid, for which this is not root");
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        List<String> command = commandLine(server);
        server.stop();

        Process container = startAsFirstProcess(command);
        try {
            Cluster.await(server, () -> answers(server), "it answers");
            assertThat(Files.readAllLines(postmasterPid(server))).startsWith("1");
            try (Connection session = server.connect()) {
                archive(session);
                Cluster.await(
                        server,
                        () -> Files.exists(cluster.directory().resolve("state/daemon.socket")),
                        "the daemon listens");
                archive(session);
                assertThat(cluster.killDaemons()).as("daemons").isOne();
                killJavaWhileItArchives(session, server);
                archive(session);
            }
            stop(container);
        } finally {
            // Otherwise pg_ctl would take the process number in that file for a process outside of the container.
            container.destroyForcibly().waitFor();
            Files.deleteIfExists(postmasterPid(server));
        }
        assertThat(Files.readString(log()))
                .contains("database system is shut down")
                .doesNotContain("terminating any other active server processes");
    }

    /** The entry script of PostgreSQL's image does this when it makes a cluster. */
    @Test
    void killedDaemon_ofATemporaryServer_doesNotRestartSessions_afterTheEntryScriptHasBecomePostgres()
            throws Exception {
        assumeTrue(isPermitted(), "needs: unshare --pid, for which this is not root");
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\" & wait; exec \"$@\"", "entry"));
        command.addAll(commandLine(server));
        server.stop();
        cluster.killDaemons();
        Files.deleteIfExists(cluster.directory().resolve("state/daemon.socket"));

        Process container = startAsFirstProcess(command);
        try {
            Cluster.await(server, () -> answers(server), "the temporary server answers");
            try (Connection session = server.connect()) {
                archive(session);
            }
            Cluster.await(
                    server,
                    () -> Files.exists(cluster.directory().resolve("state/daemon.socket")),
                    "the daemon listens");
            ProcessHandle temporary = container
                    .children()
                    .flatMap(ProcessHandle::children)
                    .filter(child -> child.info().command().orElse("").endsWith("/postgres"))
                    .findFirst()
                    .orElseThrow();
            Signals.send("INT", temporary.pid());
            Cluster.await(server, () -> !temporary.isAlive() && answers(server), "the server answers");
            assertThat(Files.readAllLines(postmasterPid(server))).startsWith("1");
            try (Connection session = server.connect()) {
                assertThat(cluster.killDaemons()).as("daemons").isOne();
                archive(session);
            }
            stop(container);
        } finally {
            container.destroyForcibly().waitFor();
            Files.deleteIfExists(postmasterPid(server));
        }
        assertThat(Files.readString(log())).doesNotContain("terminating any other active server processes");
    }

    private static boolean isPermitted() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(FIRST_PROCESS);
        command.add("true");
        return new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    private static void archive(Connection session) throws SQLException {
        for (int segment = 0; segment < 2; segment++) {
            Cluster.archiveEverything(session);
        }
    }

    /** Kills Java as the kernel does when memory is short. PostgreSQL then runs the command again. */
    private void killJavaWhileItArchives(Connection session, PostgresServer server) throws SQLException {
        Cluster.text(session, "SELECT pg_create_restore_point('one more')");
        Cluster.text(session, "SELECT pg_switch_wal()");
        Cluster.await(
                server,
                () -> cluster.killProcesses(List.of("io.tidemark.pipeline.Main", "archive-push")) > 0,
                "a command archives");
        Cluster.await(session, "SELECT failed_count > 0 FROM pg_stat_archiver", "the archiver has seen it");
    }

    /** Returns the command line with which {@code pg_ctl} started the server. */
    private static List<String> commandLine(PostgresServer server) throws IOException {
        String process = Files.readAllLines(postmasterPid(server)).get(0).strip();
        return List.of(Files.readString(Path.of("/proc", process, "cmdline"), StandardCharsets.UTF_8)
                .split("\0"));
    }

    private Process startAsFirstProcess(List<String> postgres) throws IOException {
        List<String> command = new ArrayList<>(FIRST_PROCESS);
        command.addAll(environment.programs().account().command(postgres));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH", "/usr/bin:/bin",
                        "LANG", "C",
                        "TIDEMARK_KEYS__MEMORY", cluster.directory() + "/state"));
        return builder.start();
    }

    private Path log() {
        return cluster.directory().resolve("first-process.log");
    }

    private static Path postmasterPid(PostgresServer server) {
        return server.dataDirectory().resolve("postmaster.pid");
    }

    private static boolean answers(PostgresServer server) {
        try (Connection session = server.connect()) {
            return session.isValid(10);
        } catch (SQLException notYet) {
            return false;
        }
    }

    private static void stop(Process container) throws IOException, InterruptedException {
        ProcessHandle postgres = container.children().findFirst().orElseThrow();
        Signals.send("INT", postgres.pid());
        assertThat(container.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }
}
