package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.launcher.FakeDaemon.Then;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests archive-push and archive-get with a fake daemon, which answers correctly, wrongly or not at all. A script replaces Java
 * and reports when it runs. This shows whether the launcher did the work itself.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClientTest {
    private static final String SEGMENT = "000000010000000000000001";
    private static final String JAVA_RAN = "Java ran";

    @TempDir
    Path directory;

    private Path patient = Path.of("");
    private Path hasty = Path.of("");
    private Installation installation = new Installation(patient);
    private Path client = patient;

    /** The program "hasty" waits only a tenth of the usual time, for tests in which no answer comes. */
    @BeforeAll
    void compile(@TempDir Path shared) throws IOException, InterruptedException {
        assumeTrue(!Files.exists(Path.of("/run/tidemark")), "needs: a machine without a daemon of its own");
        patient = ClientProgram.compile(shared.resolve("patient"));
        hasty = ClientProgram.compile(
                shared.resolve("hasty"),
                "-DFIRST_LINE_WITHIN=300",
                "-DNEXT_LINE_WITHIN=1000",
                "-DLAST_LINE_WITHIN=2000");
    }

    @BeforeEach
    void install() throws IOException {
        installation =
                Installation.standIn(directory.resolve("opt/tide mark"), Files.createFile(directory.resolve("jar")));
        client = installation.lib().resolve("tidemark-client");
        use(patient);
        program(directory.resolve("java"), "echo " + JAVA_RAN + "\n" + Installation.QUICK_JAVA);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 2", "4, 4", "10, 10", "70, 70"})
    void daemonsAnswerToAPush_becomesTheExitCode(int said, int expected) throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("wait\nsay tidemark: a message\nwait\nend " + said + "\n", Then.HANGS)) {
            Launch.Ended ended = push().run();

            assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
            assertThat(ended.said()).isEqualTo("tidemark: a message\n");
            assertThat(daemon.request()).contains("archive-push", "pg_wal/" + SEGMENT);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "205, 205", "206, 206"})
    void daemonsAnswerToAFetch_becomesTheExitCode(int said, int expected) throws IOException, InterruptedException {
        Files.writeString(destination(), "a segment");
        try (FakeDaemon daemon = daemon("end " + said + "\n", Then.HANGS)) {
            Launch.Ended ended = get().run();

            assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
            assertThat(ended.said()).doesNotContain(JAVA_RAN);
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    /** PostgreSQL would continue as if it had the segment, or replay an empty file. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void successfulFetch_withoutAFile_isInDoubt(boolean empty) throws IOException, InterruptedException {
        if (empty) {
            Files.createFile(destination());
        }
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            Launch.Ended ended = get().run();

            assertThat(ended.code()).isEqualTo(205);
            assertThat(ended.said()).contains("not a file with content");
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no another configuration\n",
                "",
                "wait\n",
                "wait\nend 0",
                "en",
                "end \n",
                "end 00\n",
                "end +0\n",
                "end 0 \n",
                "end 0x0\n",
                "end 20\n",
                "end 256\n",
                "end 205x\n",
                "end 99999999999999999999\n",
                "END 0\n",
                "\n",
                "HTTP/1.1 400 Bad Request\r\n\r\n",
                "\0\0\0\0"
            })
    void withoutAnAnswer_theLauncherDoesTheWork(String answer) throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon(answer, Then.CLOSES)) {
            assertItWorksAlone();
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    /** Code 1 is only valid for archive-get, and code 4 only for archive-push. */
    @Test
    void answerOfTheOtherCommand_isIgnored() throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("end 1\n", Then.CLOSES)) {
            assertThat(push().with("STAND_IN", "say:6 exit:6").run()).returns(6, Launch.Ended::code);
            assertThat(daemon.wasAsked()).isTrue();
        }
        Files.delete(directory.resolve("daemon.socket"));
        try (FakeDaemon daemon = daemon("end 4\n", Then.CLOSES)) {
            assertThat(get().with("STAND_IN", "say:1 exit:1").run()).returns(1, Launch.Ended::code);
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "wait\n", "wait\nsay half a li"})
    void hangingDaemon_isAbandonedAfterATimeout(String answer) throws IOException, InterruptedException {
        use(hasty);
        try (FakeDaemon daemon = daemon(answer, Then.HANGS)) {
            assertItWorksAlone();
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    @Test
    void endlessWork_isAbandonedAfterATimeout() throws IOException, InterruptedException {
        use(hasty);
        try (FakeDaemon daemon = daemon("wait\n", Then.REPEATS)) {
            assertItWorksAlone();
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    /** For example, the disk with the server's log may hang. */
    @Test
    void unreadMessages_doNotDelayTheAnswer() throws IOException, InterruptedException {
        use(hasty);
        try (FakeDaemon daemon = daemon(("say " + "x".repeat(30_000) + "\n").repeat(9) + "end 0\n", Then.HANGS)) {
            Launch.Ended ended = push().through(
                            "cd '" + directory + "' && mkfifo full && exec 8<>full && exec \"$@\" 2>&8")
                    .run();

            assertThat(ended.code()).isZero();
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    @Test
    void endlessLine_isAbandoned() throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("say " + "x".repeat(1 << 17), Then.HANGS)) {
            assertItWorksAlone();
            assertThat(daemon.wasAsked()).isTrue();
        }
    }

    @Test
    void withoutADaemon_theLauncherDoesTheWork() throws IOException, InterruptedException {
        assertItWorksAlone();
        try (FakeDaemon gone = daemon("end 0\n", Then.CLOSES)) {
            assertThat(gone.wasAsked()).isFalse();
        }
        assertThat(directory.resolve("daemon.socket")).exists();
        assertItWorksAlone();
    }

    @Test
    void missingOrBrokenClient_letsTheLauncherDoTheWork() throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            Files.delete(client);
            assertItWorksAlone();
            for (String script :
                    new String[] {"exit 0", "exit 1", "exit 2", "exit 127", "kill -SEGV $$", "kill -KILL $$"}) {
                program(client, script);
                assertItWorksAlone();
            }
            Files.write(client, new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 99, 0});
            assertItWorksAlone();
            assertThat(daemon.wasAsked()).isFalse();
        }
    }

    @Test
    void clientThatOthersCanChange_isNotUsed() throws IOException, InterruptedException {
        Files.setPosixFilePermissions(client, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            Launch.Ended ended = push().run();

            assertThat(ended.code()).isEqualTo(10);
            assertThat(ended.said()).contains("tidemark-client can be changed by others");
            assertThat(daemon.wasAsked()).isFalse();
        }
    }

    @Test
    void request_containsUserDirectoryAndArguments() throws IOException, InterruptedException {
        String odd = "a\nb\u00ff\u0001 *$(x)";
        String path = "\"$(printf 'a\\nb\\377\\001 *$(x)')\"";
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            Launch.Ended ended = tidemark("--set", "a=b", "archive-push", "")
                    .with("TIDEMARK_CONFIG", "/etc/a b")
                    .with("OTHER", "TIDEMARK_X=1")
                    .through("cd '" + installation.lib() + "/..' && exec \"$@\" " + path)
                    .run();

            assertThat(ended.code()).as(ended.said()).isZero();
            List<String> request = daemon.request();
            Path home = installation.prefix().toRealPath();
            String inode = Files.getAttribute(home, "unix:dev") + ":" + Files.getAttribute(home, "unix:ino");
            assertThat(request.subList(0, 4))
                    .containsExactly("tidemark-call 1", home.resolve("lib").toString(), home.toString(), inode);
            assertThat(request.get(4)).matches("[1-9][0-9]*");
            assertThat(request.subList(5, 11)).containsExactly("5", "--set", "a=b", "archive-push", "", odd);
            assertThat(request.get(11)).isEqualTo("3");
            assertThat(request.subList(12, 16))
                    .containsExactlyInAnyOrder(
                            "TIDEMARK_CONFIG=/etc/a b",
                            "TIDEMARK_JAVA=" + directory.resolve("java"),
                            "TIDEMARK_KEYS__MEMORY=" + directory,
                            "");
            assertThat(request).hasSize(16);
        }
    }

    @Test
    void longArguments_arriveCompletely_andTooLongOnesAreNotSent() throws IOException, InterruptedException {
        String kilobytes = "x".repeat(100 << 10);
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            assertThat(tidemark("archive-push", kilobytes, kilobytes, kilobytes, kilobytes, kilobytes)
                            .run()
                            .code())
                    .isZero();
            assertThat(daemon.request().stream().filter(kilobytes::equals)).hasSize(5);

            String[] tooMany = new String[12];
            Arrays.fill(tooMany, kilobytes);
            tooMany[0] = "archive-push";
            assertThat(tidemark(tooMany).with("STAND_IN", "say:6 exit:6").run().code())
                    .isEqualTo(6);
        }
    }

    @Test
    void missingWorkingDirectory_letsTheLauncherDoTheWork() throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            Launch gone = push().through("mkdir gone; cd gone; rmdir ../gone; exec \"$@\"");

            assertThat(gone.with("STAND_IN", "say:6 exit:6").run().code()).isEqualTo(6);
            assertThat(daemon.wasAsked()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"<&-", ">&-", "2>&-", "<&- >&- 2>&-", ">/dev/full 2>&1"})
    void messages_doNotGoIntoTheConnection(String redirections) throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("say text\nprint text\nend 0\n", Then.HANGS)) {
            Launch direct = Launch.of(client, "archive-push", "x").with("TIDEMARK_KEYS__MEMORY", directory.toString());

            assertThat(direct.through("\"$@\" " + redirections).run().code()).isEqualTo(100);
            assertThat(push().through("\"$@\" " + redirections).run().code()).isZero();
            assertThat(daemon.request()).startsWith("tidemark-call 1");
        }
    }

    @Test
    void client_isFoundThroughLinks() throws IOException, InterruptedException {
        Path links = Files.createDirectory(directory.resolve("links"));
        Files.createSymbolicLink(links.resolve("one"), installation.launcher());
        Files.createSymbolicLink(links.resolve("tidemark"), Path.of("one"));
        Files.createSymbolicLink(links.resolve("opt"), installation.prefix());
        try (FakeDaemon daemon = daemon("end 0\n", Then.CLOSES)) {
            for (String way : new String[] {"tidemark", "opt/bin/tidemark"}) {
                Launch linked = Launch.of(links.resolve(way), "archive-push", "x")
                        .with("TIDEMARK_KEYS__MEMORY", directory.toString());

                assertThat(linked.run().code()).as(way).isZero();
                assertThat(daemon.request())
                        .contains(installation.lib().toRealPath().toString());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"archive-get, 143", "archive-push, 10"})
    void sigterm_endsTheWait_asPostgresReadsIt(String verb, int expected) throws IOException, InterruptedException {
        try (FakeDaemon daemon = daemon("wait\n", Then.HANGS)) {
            Process process = tidemark(verb, SEGMENT, "x").start(directory.resolve("out"));
            daemon.request();
            process.destroy();

            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(expected);
            assertThat(directory.resolve("out")).isEmptyFile();
        }
    }

    @Test
    void killedLauncher_leavesNoClientBehind()
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        try (FakeDaemon daemon = daemon("wait\n", Then.HANGS)) {
            Process process = push().start(directory.resolve("out"));
            daemon.request();
            ProcessHandle asking = process.descendants().findFirst().orElseThrow();
            process.destroyForcibly();

            assertThat(asking.onExit().get(5, TimeUnit.SECONDS).isAlive()).isFalse();
        }
    }

    private void assertItWorksAlone() throws IOException, InterruptedException {
        Launch.Ended push = push().with("STAND_IN", "say:6 exit:6").run();
        Launch.Ended get = get().with("STAND_IN", "say:1 exit:1").run();

        assertThat(push.code()).as(push.said()).isEqualTo(6);
        assertThat(push.said()).contains(JAVA_RAN);
        assertThat(get.code()).as(get.said()).isEqualTo(1);
        assertThat(get.said()).contains(JAVA_RAN);
    }

    private FakeDaemon daemon(String answer, Then then) throws IOException {
        return new FakeDaemon(directory, answer, then);
    }

    private Launch push() {
        return tidemark("archive-push", "pg_wal/" + SEGMENT);
    }

    private Launch get() {
        return tidemark("archive-get", SEGMENT, destination().toString());
    }

    private Launch tidemark(String... arguments) {
        return Launch.of(installation.launcher(), arguments)
                .with("TIDEMARK_KEYS__MEMORY", directory.toString())
                .with("TIDEMARK_JAVA", directory.resolve("java").toString());
    }

    private Path destination() {
        return directory.resolve("RECOVERYXLOG");
    }

    private void use(Path which) throws IOException {
        Files.deleteIfExists(client);
        Files.copy(which, client, StandardCopyOption.COPY_ATTRIBUTES);
    }

    private static void program(Path file, String script) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
