package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.launcher.FakeDaemon.Then;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the client as another user than the daemon, and as a user who is not in the system's user database. */
final class ClientOfOtherUsersTest {
    /**
     * Adopts processes that outlive their parent, as PostgreSQL does as the first process of a container. PostgreSQL restarts
     * all sessions if such a process ends with another exit code than 0 or 1. This program prints the exit code of each
     * process.
     */
    private static final String PARENT = """
            import ctypes, os, sys
            ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
            child = os.fork()
            if child == 0:
                os.setgroups([])
                os.setgid(54321)
                os.setuid(54321)
                os.execv(sys.argv[1], sys.argv[1:])
            while True:
                try:
                    one, status = os.wait()
                except ChildProcessError:
                    break
                print("own" if one == child else "adopted", status >> 8 or -status)
            """;

    @TempDir
    Path open;

    private Path client = Path.of("");

    @BeforeEach
    void compile() throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs: root, to be another user");
        assumeTrue(!Files.exists(Path.of("/run/tidemark")), "needs: a machine without a daemon of its own");
        client = ClientProgram.compile(open.resolve("client"));
        everybodys(open);
    }

    @Test
    void daemonOfAnotherUser_getsNoRequest() throws IOException, InterruptedException {
        try (FakeDaemon daemon = new FakeDaemon(open, "end 0\n", Then.CLOSES)) {
            everybodys(open.resolve("daemon.socket"));
            Launch asked = Launch.of(client, "archive-push", "x").with("TIDEMARK_KEYS__MEMORY", open.toString());

            assertThat(asked.run().code()).isEqualTo(100);
            assertThat(daemon.request()).contains("archive-push");
            assertThat(asked.through("exec setpriv --reuid=65534 --clear-groups \"$@\"")
                            .run()
                            .code())
                    .isEqualTo(120);
            assertThat(daemon.request()).containsExactly("");
        }
    }

    /**
     * Containers often run servers as users without an entry in the user database. The program that looks up the home directory
     * then fails, and its exit code must not reach PostgreSQL.
     */
    @Test
    void unknownUser_leavesNoFailedProcessBehind() throws IOException, InterruptedException {
        Path python = Path.of("/usr/bin/python3");
        assumeTrue(Files.isExecutable(python), "needs: " + python);

        Launch.Ended ended = Launch.of(python, "-c", PARENT, client.toString(), "archive-push", "x")
                .run();

        assertThat(ended.said().lines()).contains("own 120").allMatch(line -> line.matches("own 120|adopted [01]"));
    }

    /** Java calls such a user "?", while the owners of files are numbers. */
    @Test
    @ExtendWith(TestEnvironment.Provided.class)
    void unknownUser_isNamedByNumber(TestEnvironment environment) throws IOException, InterruptedException {
        Path file = Files.writeString(open.resolve("tidemark.yaml"), "repository:\n  nas:\n    directory: /backup\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        Launch.Ended ended = Launch.of(
                        environment.product().launcher(), "config", "set", "--config=" + file, "daemon.start=never")
                .through("cd / && exec setpriv --reuid=54321 --regid=54321 --clear-groups \"$@\"")
                .run();

        assertThat(ended.said()).contains("user 54321 may not replace");
    }

    private static void everybodys(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
}
