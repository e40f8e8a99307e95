package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
 * A command may report success only after its files are durable. These tests look at its system calls: what was written,
 * synchronised, linked or renamed before the command reported success.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DurabilityTest {
    private static final Pattern LINK = Pattern.compile("^link(?:at)?\\(.*?\"([^\"]+)\".*?, .*?\"([^\"]+)\".*");
    private static final Pattern RENAME = Pattern.compile("^rename(?:at2?)?\\(.*?\"([^\"]+)\".*?, .*?\"([^\"]+)\".*");

    private final TestEnvironment environment;
    private final Cluster cluster;
    private String segment = "";

    DurabilityTest(TestEnvironment environment) {
        this.environment = environment;
        this.cluster = Cluster.of(environment).withOwnProcesses();
    }

    @BeforeAll
    void load() throws IOException, SQLException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs: strace");
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("archive_command", "false"), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.text(session, "SELECT pg_create_restore_point('segment ends')");
            segment = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
        }
        server.stop();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void archivePush_reportsSuccess_afterFileAndDirectoriesAreSynchronised() throws IOException {
        SystemCalls calls = traced("push", "archive-push", "pg_wal/" + segment);

        int link = calls.next(-1, "link of the segment", call -> linksTo(call, segment));
        Matcher names = LINK.matcher(calls.at(link));
        assertThat(names.matches()).isTrue();
        int written = calls.next(-1, "write", SystemCalls.writeTo(names.group(1)));
        int synchronised = calls.next(written, "fsync of the file", SystemCalls.fsyncOf(names.group(1)));
        int answered = calls.last("answer", SystemCalls.answer());
        assertThat(calls.at(link)).endsWith("= 0");
        assertThat(synchronised).isLessThan(link);
        directoriesAreSynchronised(calls, link, answered, names.group(2));
    }

    @Test
    @Order(2)
    void archivePush_ofAStoredSegment_alsoSynchronisesTheDirectoriesFirst() throws IOException {
        SystemCalls calls = traced("again", "archive-push", "pg_wal/" + segment);

        int link = calls.next(-1, "link of the segment", call -> linksTo(call, segment));
        Matcher names = LINK.matcher(calls.at(link));
        assertThat(names.matches()).isTrue();
        assertThat(calls.at(link)).contains("EEXIST");
        directoriesAreSynchronised(calls, link, calls.last("answer", SystemCalls.answer()), names.group(2));
    }

    @Test
    @Order(3)
    void archiveGet_reportsSuccess_afterFileAndDirectoryAreSynchronised() throws IOException {
        SystemCalls calls = traced("get", "archive-get", segment, "pg_wal/fetched");

        int rename = renameTo(calls, "fetched");
        Matcher names = RENAME.matcher(calls.at(rename));
        assertThat(names.matches()).isTrue();
        String temporary = absolute(names.group(1));
        int written = calls.next(-1, "write", SystemCalls.writeTo(temporary));
        int synchronised = calls.next(written, "fsync of the file", SystemCalls.fsyncOf(temporary));
        int directory = calls.next(rename, "fsync of pg_wal", SystemCalls.fsyncOf(absolute("pg_wal")));
        assertThat(calls.at(rename)).endsWith("= 0");
        assertThat(synchronised).isLessThan(rename);
        assertThat(directory).isLessThan(calls.last("answer", SystemCalls.answer()));
    }

    /** PostgreSQL itself synchronises this file when it renames it: {@code KeepFileRestoredFromArchive} in xlogarchive.c. */
    @Test
    @Order(4)
    void archiveGet_forARecovery_leavesSynchronisingToPostgres() throws IOException {
        SystemCalls calls = traced("recovery", "archive-get", segment, "pg_wal/RECOVERYXLOG");

        Matcher names = RENAME.matcher(calls.at(renameTo(calls, "RECOVERYXLOG")));
        assertThat(names.matches()).isTrue();
        String temporary = absolute(names.group(1));
        assertThat(calls.count(SystemCalls.writeTo(temporary))).isPositive();
        assertThat(calls.count(SystemCalls.fsyncOf(temporary))).isZero();
        assertThat(calls.count(SystemCalls.fsyncOf(absolute("pg_wal")))).isZero();
    }

    private static int renameTo(SystemCalls calls, String name) {
        return calls.next(
                -1, "rename to the destination", call -> RENAME.matcher(call).matches() && call.contains(name + "\""));
    }

    /** Checks the directories from the object's own up to the repository's root. */
    private void directoriesAreSynchronised(SystemCalls calls, int link, int answered, String object) {
        Path root = cluster.repository("local").resolve("prod");
        int behind = link;
        for (Path at = above(Path.of(object)); at.startsWith(root); at = above(at)) {
            behind = calls.next(behind, "fsync of " + at, SystemCalls.fsyncOf(at.toString()));
        }
        assertThat(behind).isLessThan(answered);
    }

    private static Path above(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static boolean linksTo(String call, String segment) {
        Matcher link = LINK.matcher(call);
        return link.matches() && link.group(2).endsWith("/" + segment);
    }

    private String absolute(String path) {
        return cluster.directory().resolve("data").resolve(path).toString();
    }

    private SystemCalls traced(String name, String verb, String... arguments) throws IOException {
        Path trace = cluster.newDirectory("trace-" + name).resolve("calls");
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/strace",
                "-f",
                "-y",
                "-s",
                "512",
                "-e",
                "trace=write,pwrite64,fsync,link,linkat,rename,renameat,renameat2",
                "-o",
                trace.toString(),
                cluster.product().launcher().toString(),
                verb,
                "--config",
                cluster.product().configuration().toString()));
        Stream.of(arguments).forEach(command::add);
        Programs.Outcome outcome =
                environment.programs().run(command, cluster.directory().resolve("data"), Duration.ofMinutes(2));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return SystemCalls.read(trace);
    }
}
