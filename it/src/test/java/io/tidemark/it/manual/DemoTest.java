package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Shipped;
import io.tidemark.pipeline.extras.scratch.Account;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code deploy/bin/tidemark demo} as the README says. */
final class DemoTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    @TempDir
    private Path outputs = Path.of("");

    @TempDir
    private Path temporary = Path.of("");

    private Programs programs = programs();

    @BeforeEach
    void openTheTemporaryDirectory() throws IOException {
        programs = programs();
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
    }

    @AfterEach
    void cleanUp() {
        programs.killAll();
    }

    @Test
    void demo_comparesTheTables_andLeavesNothing() throws Exception {
        Programs.Outcome outcome = start().outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(outcome.output()).contains("Every row is back").doesNotContain("NOT the same");
        assertThat(left()).as("left behind").isEmpty();
    }

    @Test
    void demo_interrupted_leavesNothing() throws Exception {
        Programs.Running demo = start();
        while (!serverRuns()) {
            assertThat(demo.endsWithin(Duration.ofMillis(50)))
                    .as("ended before it had a server")
                    .isFalse();
        }
        demo.process().toHandle().descendants().forEach(ProcessHandle::destroy);

        Programs.Outcome outcome = demo.outcome(LIMIT);

        assertThat(outcome.exit()).isNotZero();
        assertThat(left()).as("left behind").isEmpty();
    }

    @Test
    void demo_ofAnEncryptedCluster_withKeep_leavesRepositoryAndRestoredCluster() throws Exception {
        Programs.Outcome outcome = start("--tde", "--keep").outcome(LIMIT);

        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(outcome.output())
                .contains("Every row is back without the old key")
                .doesNotContain("NOT the same");
        assertThat(left()).hasSize(1);
        assertThat(left().get(0).resolve("restored/PG_VERSION")).exists();
        assertThat(left().get(0).resolve("repository/harbour/tidemark.json")).exists();
        assertThat(left().get(0).resolve("restored/postmaster.pid")).doesNotExist();
    }

    private Programs.Running start(String... options) {
        Path launcher = Shipped.installation().orElse(ROOT.resolve("deploy")).resolve("bin/tidemark");
        Stream<String> words = Stream.concat(Stream.of(launcher.toString(), "demo"), Stream.of(options));
        return programs.start(words.toList(), ROOT);
    }

    private boolean serverRuns() throws IOException {
        return !left().isEmpty() && Files.exists(left().get(0).resolve("data/postmaster.pid"));
    }

    private List<Path> left() throws IOException {
        try (Stream<Path> entries = Files.list(temporary)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith("tidemark-demo-"))
                    .toList();
        }
    }

    /**
     * The demo runs as the user who runs the tests. If that is root, the demo itself must switch to another user, because
     * PostgreSQL refuses root.
     */
    private Programs programs() {
        String java = Shipped.java().toString();
        return new Programs(
                new Account(0, List.of()),
                outputs,
                Map.of(
                        "PATH",
                        "/usr/local/bin:/usr/bin:/bin",
                        "TIDEMARK_JAVA",
                        java,
                        "TIDEMARK_JAVA_OPTS",
                        "-Djava.io.tmpdir=" + temporary),
                Clock.systemUTC());
    }
}
