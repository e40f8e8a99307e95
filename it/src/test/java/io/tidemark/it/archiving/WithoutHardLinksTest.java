package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A share without hard links. strace lets the kernel refuse each link, as such a file system would; the renames are real. */
@ExtendWith(TestEnvironment.Provided.class)
final class WithoutHardLinksTest {

    private static final String NO_LINKS = "--inject=link,linkat:error=EOPNOTSUPP";

    private final Cluster cluster;

    WithoutHardLinksTest(TestEnvironment environment) {

        this.cluster = Cluster.of(environment).withoutPgTde().withOwnProcesses();
    }

    @BeforeEach
    void needsStrace() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs: strace");
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void withARenameThatReplacesNothing_isARepository() throws IOException {
        cluster.newServer(Map.of());
        Programs.Outcome init = run(List.of(NO_LINKS), "init", "--without-recovery-key");
        assertThat(init.exit()).as(init.said()).isZero();
        cluster.rememberRoot(init);

        // This check lets several writers race for one name, and then tries to overwrite an object.
        assertThat(run(List.of(NO_LINKS), "check", "--verbose").said())
                .contains("put, conditional put, get, list and delete in");
        assertThat(cluster.directory().resolve("log/calls"))
                .content()
                .contains("RENAME_NOREPLACE")
                .containsPattern("renameat2.* = -1 EEXIST");
        assertThat(cluster.repository("local").resolve("prod/.tmp")).isEmptyDirectory();
    }

    @Test
    void withoutSuchARename_isRefused() {
        Programs.Outcome init =
                run(List.of(NO_LINKS, "--inject=renameat2:error=EINVAL"), "init", "--without-recovery-key");

        assertThat(init.exit()).as(init.said()).isEqualTo(6);
        assertThat(init.said()).contains("link or rename", "renameat2(RENAME_NOREPLACE)");
        assertThat(cluster.repository("local").resolve("prod/tidemark.json")).doesNotExist();
    }

    private Programs.Outcome run(List<String> faults, String verb, String option) {
        List<String> command = new ArrayList<>(
                List.of("/usr/bin/strace", "-f", "--seccomp-bpf", "--trace=link,linkat,renameat2", "-o", "log/calls"));
        command.addAll(faults);
        command.addAll(List.of(
                cluster.product().launcher().toString(),
                verb,
                option,
                "--config",
                cluster.product().configuration().toString()));
        return cluster.programs().run(command, cluster.directory(), Duration.ofMinutes(2));
    }
}
