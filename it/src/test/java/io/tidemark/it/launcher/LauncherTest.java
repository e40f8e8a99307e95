package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.child.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the launcher reacts to its child process. A program that follows the test's orders replaces the real one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LauncherTest {

    private static final String SEGMENT = "000000010000000000000001";

    @TempDir
    Path directory;

    private Path jar = Path.of("");
    private Installation installation = new Installation(jar);

    @BeforeAll
    void compile(@TempDir Path shared) throws IOException {
        jar = Installation.standInJar(shared);
    }

    @BeforeEach
    void install() throws IOException {
        installation = Installation.standIn(directory.resolve("opt/tide mark"), jar);
    }

    @ParameterizedTest
    @CsvSource({
        "say:0 exit:0, 0",
        "exit:0, 10",
        "lie:0 exit:0, 10",
        "half:0 exit:0, 10",
        "say:0 exit:1, 10",
        "say:1 exit:0, 10",
        "exit:1, 10",
        "exit:4, 10",
        "exit:64, 10",
        "exit:126, 10",
        "exit:143, 10",
        "exit:205, 10",
        "say:2 exit:2, 2",
        "say:3 exit:3, 3",
        "say:4 exit:4, 4",
        "say:5 exit:5, 5",
        "say:6 exit:6, 6",
        "say:9 exit:9, 9",
        "say:10 exit:10, 10",
        "say:70 exit:70, 70",
        "kill:KILL, 10",
        "kill:SEGV, 10",
        "kill:TERM, 10",
    })
    void archivePush_endsWithZeroOnlyIfReported_andNeverAbove125(String orders, int expected)
            throws IOException, InterruptedException {
        Launch.Ended ended =
                quickly(orders, "archive-push", "pg_wal/" + SEGMENT).run();

        assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "file:x say:0 exit:0, 0",
        "say:0 exit:0, 205",
        "file: say:0 exit:0, 205",
        "mkdir say:0 exit:0, 205",
        "file:x exit:0, 205",
        "file:x lie:0 exit:0, 205",
        "say:1 exit:1, 1",
        "exit:1, 205",
        "lie:1 exit:1, 205",
        "say:1 exit:0, 205",
        "say:0 exit:1, 205",
        "exit:2, 205",
        "exit:70, 205",
        "exit:143, 143",
        "say:143 exit:143, 143",
        "exit:205, 205",
        "say:205 exit:205, 205",
        "exit:255, 205",
        "kill:KILL, 205",
        "kill:SEGV, 205",
    })
    void archiveGet_endsWithAbsentOnlyIfReported_andWithDoubtOtherwise(String orders, int expected)
            throws IOException, InterruptedException {
        Launch.Ended ended = quickly(
                        orders,
                        "archive-get",
                        SEGMENT,
                        directory.resolve("RECOVERYXLOG").toString())
                .run();

        assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
    }

    /**
     * The exit codes of the inner command are passed on. Java's own exit code 1 is allowed, because PostgreSQL tries again
     * after any failure.
     */
    @ParameterizedTest
    @CsvSource({
        "say:0 exit:0, 0",
        "exit:0, 10",
        "lie:0 exit:0, 10",
        "say:1 exit:0, 10",
        "exit:1, 10",
        "say:1 exit:1, 1",
        "say:37 exit:37, 37",
        "say:125 exit:125, 125",
        "exit:126, 10",
        "exit:143, 10",
        "exit:205, 10",
        "kill:KILL, 10",
        "kill:TERM, 10",
    })
    void archiveDecrypt_endsWithZeroOnlyIfReported_andNeverAbove125(String orders, int expected)
            throws IOException, InterruptedException {
        Launch.Ended ended = quickly(
                        orders, "tde", "archive-decrypt", "--keyring", "k", SEGMENT, "pg_wal/" + SEGMENT, "cp %p a")
                .run();

        assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "file:x say:0 exit:0, 0",
        "say:0 exit:0, 205",
        "file: say:0 exit:0, 205",
        "file:x exit:0, 205",
        "say:1 exit:1, 1",
        "exit:1, 205",
        "exit:2, 205",
        "exit:143, 143",
        "say:205 exit:205, 205",
        "kill:KILL, 205",
    })
    void restoreEncrypt_endsWithAbsentOnlyIfReported_andWithDoubtOtherwise(String orders, int expected)
            throws IOException, InterruptedException {
        Path destination = directory.resolve("RECOVERYXLOG");
        Launch.Ended ended = quickly(
                        orders,
                        "--set",
                        "a=b",
                        "tde",
                        "restore-encrypt",
                        "--allow-plaintext-file",
                        "--pg-tde",
                        "d",
                        SEGMENT,
                        destination.toString())
                .run();

        assertThat(ended.code()).as(ended.said()).isEqualTo(expected);
    }

    @Test
    void outOfMemory_isAFailure() throws IOException, InterruptedException {
        assertThat(told("oom", "archive-push", "x").run().code()).isEqualTo(10);
        assertThat(told("oom", "archive-get", SEGMENT, "x").run().code()).isEqualTo(205);
    }

    @ParameterizedTest
    @CsvSource({
        "say:0 exit:0, 0",
        "exit:0, 70",
        "exit:1, 70",
        "say:4 exit:4, 4",
        "exit:4, 70",
        "say:70 exit:70, 70",
        "kill:KILL, 70",
    })
    void otherCommands_keepTheirExitCodes(String orders, int expected) throws IOException, InterruptedException {
        assertThat(quickly(orders, "info").run().code()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"archive-get, 143, 143", "archive-push, 10, 10", "info, 10, 10"})
    void signalToTheLauncher_reachesTheProgram(String verb, int childs, int expected)
            throws IOException, InterruptedException {
        Path there = directory.resolve("there");
        Launch launch = told("onterm:" + childs + " stay:" + there, verb, SEGMENT, "x");

        Process process = launch.start(directory.resolve("out"));
        await(there);
        process.destroy();

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(expected);
    }

    @Test
    void archiveGet_killedBySigterm_endsWith143() throws IOException, InterruptedException {
        Path there = directory.resolve("there");
        Process process = told("stay:" + there, "archive-get", SEGMENT, "x").start(directory.resolve("out"));
        await(there);
        process.destroy();

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(143);
    }

    @Test
    void scheduledJob_hasALowerPriority_thanAScheduledBackup() throws IOException, InterruptedException {
        Path java = directory.resolve("java");
        program(java, "nice");
        List<Integer> niceness = new ArrayList<>();
        for (String verb : List.of("scheduled-backup", "scheduled-job")) {
            niceness.add(Integer.valueOf(told("", verb)
                    .with("TIDEMARK_JAVA", java.toString())
                    .run()
                    .said()
                    .strip()));
        }

        assertThat(niceness.get(1)).isGreaterThan(niceness.get(0));
    }

    @Test
    void daemon_underNohup_stillGetsItsReloads() throws IOException, InterruptedException {
        Path java = directory.resolve("java");
        program(java, "trap 'echo reloaded' HUP; kill -HUP $$; :");

        Launch.Ended ended = told("", "daemon")
                .with("TIDEMARK_JAVA", java.toString())
                .through("nohup \"$@\"")
                .run();

        assertThat(ended.said()).contains("reloaded");
    }

    @Test
    void severalSignals_leaveNoProgramBehind() throws IOException, InterruptedException {
        Path there = directory.resolve("there");
        Process process =
                told("onterm:143 stay:" + there, "archive-get", SEGMENT, "x").start(directory.resolve("out"));
        await(there);
        ProcessHandle child = process.descendants().findFirst().orElseThrow();
        for (String signal : new String[] {"HUP", "INT", "TERM", "TERM"}) {
            Signals.send(signal, process.pid());
        }

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(143);
        assertThat(child.isAlive()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS", "JDK_JAVA_OPTIONS", "CLASSPATH", "LD_PRELOAD"})
    void variablesThatChangeJava_areRemoved(String variable) throws IOException, InterruptedException {
        Launch.Ended ended = told("get:" + variable + " say:0 exit:0", "info")
                .through("export " + variable + "=-Xinvalid; \"$@\" 2>&1")
                .run();

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).contains(variable + "=null");
    }

    @Test
    void optionsForJava_comeFromOneVariable() throws IOException, InterruptedException {
        Launch.Ended ended = told("property:some.thing say:0 exit:0", "info")
                .with("TIDEMARK_JAVA_OPTS", "-Dsome.thing=* -Xss1m")
                .run();

        assertThat(ended.said()).contains("some.thing=*");
        assertThat(ended.code()).isZero();
    }

    @Test
    void pushAndGet_startWithASmallHeap() throws IOException, InterruptedException {
        Launch.Ended ended = told("heap say:0 exit:0", "archive-push", "x").run();

        assertThat(ended.said()).containsPattern("heap=9[0-9]\\b");
        assertThat(ended.said()).doesNotContain("CompileCommand");
    }

    /** A package contains its own Java. The launcher must use it and ignore others that are installed. */
    @Test
    void runtimeOfAPackage_isUsed() throws IOException, InterruptedException {
        Path home = directory.resolve("opt/tide mark/runtime");
        Files.createDirectories(home.resolve("bin"));
        Files.createFile(Files.createDirectories(home.resolve("lib")).resolve("modules"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Path java = Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho the runtime of the package\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));

        Launch.Ended ended = Launch.of(installation.launcher(), "info")
                .without("TIDEMARK_JAVA")
                .with("JAVA_HOME", System.getProperty("java.home"))
                .run();

        assertThat(ended.said()).startsWith("the runtime of the package");
    }

    /**
     * An update changes the link while a command runs. The command must continue with the files of the version with which it
     * began.
     */
    @Test
    void allFiles_comeFromTheVersionThatTheLinkNamedFirst() throws IOException, InterruptedException {
        Path link = Files.createSymbolicLink(directory.resolve("current"), Path.of("opt/tide mark"));

        Launch.Ended ended = Launch.of(link.resolve("bin/tidemark"), "info")
                .with("STAND_IN", "property:tidemark.launcher property:java.class.path exit:0")
                .run();

        assertThat(ended.said())
                .contains("/opt/tide mark/bin/tidemark", "/opt/tide mark/lib/")
                .doesNotContain("/current/");
    }

    /**
     * The program's memory holds keys. Neither a crash, nor a full heap, nor another process of the same user may write it to a
     * disk.
     */
    @ParameterizedTest
    @ValueSource(strings = {"archive-push", "archive-get", "backup"})
    void java_isStartedSoThatItLeavesNoDumps(String verb) throws IOException, InterruptedException {
        Path java = directory.resolve("telling java");
        program(java, "echo \"core=$(ulimit -c)\"; printf '%s\\n' \"$@\"");

        Launch.Ended ended = Launch.of(installation.launcher(), verb, SEGMENT, "x")
                .with("TIDEMARK_JAVA", java.toString())
                .through("ulimit -S -c \"$(ulimit -H -c)\"; exec \"$@\"")
                .run();

        assertThat(ended.said().lines())
                .contains(
                        "core=0",
                        "-XX:-HeapDumpOnOutOfMemoryError",
                        "-XX:-CreateCoredumpOnCrash",
                        "-XX:ErrorFile=/dev/null",
                        "-XX:+DisableAttachMechanism");
    }

    @Test
    void arguments_arriveUnchanged() throws IOException, InterruptedException {
        Launch.Ended ended = told("args say:0 exit:0", "info", "a b", "*", "", "$HOME", "it's")
                .run();

        assertThat(ended.said()).contains("info|a b|*||$HOME|it's");
    }

    @Test
    void standardInput_reachesTheProgram() throws IOException, InterruptedException {
        Launch.Ended ended =
                told("echo say:0 exit:0", "info").through("echo hello | \"$@\"").run();

        assertThat(ended.said()).contains("hello");
        assertThat(ended.code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"<&-", ">&-", "2>&-", "<&- >&-", "<&- >&- 2>&-", ">/dev/full", "3>&- 4>&-"})
    void closedDescriptors_doNotChangeTheAnswer(String redirections) throws IOException, InterruptedException {
        Path destination = directory.resolve("RECOVERYXLOG");

        assertThat(quickly("say:0 exit:0", "archive-push", "x")
                        .through("\"$@\" " + redirections)
                        .run()
                        .code())
                .isZero();
        assertThat(quickly("say:1 exit:1", "archive-get", SEGMENT, destination.toString())
                        .through("\"$@\" " + redirections)
                        .run()
                        .code())
                .isEqualTo(1);
        assertThat(quickly("exit:0", "archive-get", SEGMENT, destination.toString())
                        .through("\"$@\" " + redirections)
                        .run()
                        .code())
                .isEqualTo(205);
        assertThat(destination).doesNotExist();
    }

    @Test
    void emptyEnvironment_isEnough() throws IOException, InterruptedException {
        Launch.Ended ended =
                told("say:0 exit:0", "archive-push", "x").without("PATH").run();

        assertThat(ended.code()).as(ended.said()).isZero();
    }

    @Test
    void launcher_worksThroughLinksAndThroughPath() throws IOException, InterruptedException {
        Path links = Files.createDirectory(directory.resolve("links"));
        Files.createSymbolicLink(links.resolve("one"), installation.launcher());
        Files.createSymbolicLink(links.resolve("tidemark"), Path.of("one"));

        Launch byLink = Launch.of(links.resolve("tidemark"), "info").with("STAND_IN", "say:0 exit:0");
        Launch byPath = byLink.with("PATH", links + ":/usr/bin:/bin").through("tidemark info");

        assertThat(byLink.run()).returns(0, Launch.Ended::code);
        assertThat(byPath.run()).returns(0, Launch.Ended::code);
    }

    @Test
    void script_runsInOtherShells() throws IOException, InterruptedException {
        for (String shell : new String[] {"/bin/dash", "/bin/bash", "/bin/mksh", "/bin/ksh93", "/bin/zsh"}) {
            if (!Files.isExecutable(Path.of(shell))) {
                continue;
            }
            Launch push = quickly("say:0 exit:0", "archive-push", "x").by(shell);
            Launch get = quickly("say:1 exit:1", "archive-get", SEGMENT, "x").by(shell);

            assertThat(push.run().code()).as(shell).isZero();
            assertThat(get.run().code()).as(shell).isEqualTo(1);
            assertThat(push.with("TIDEMARK_JAVA", "/bin/true").run().code())
                    .as(shell)
                    .isEqualTo(10);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-rw-rw-", "rw-r--rw-"})
    void jarThatOthersCanWrite_isNotUsed(String mode) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(installation.jar("pipeline-"), PosixFilePermissions.fromString(mode));

        Launch.Ended push = told("say:0 exit:0", "archive-push", "x").run();
        Launch.Ended get = told("say:1 exit:1", "archive-get", SEGMENT, "x").run();

        assertThat(push.code()).isEqualTo(10);
        assertThat(get.code()).isEqualTo(205);
        assertThat(push.said()).contains("pipeline-0.jar can be changed by others");
    }

    @Test
    void includedScriptThatOthersCanWrite_isNotRead() throws IOException, InterruptedException {
        Path half = Files.writeString(installation.launcher().resolveSibling("java.sh"), "finish 0\n");
        assertThat(told("", "archive-push", "x").run().code()).isZero();

        Files.setPosixFilePermissions(half, PosixFilePermissions.fromString("rw-rw-rw-"));

        assertThat(told("", "archive-push", "x").run().code()).isEqualTo(10);
    }

    @Test
    void directoryThatOthersCanWrite_isNotUsed() throws IOException, InterruptedException {
        Files.setPosixFilePermissions(installation.lib(), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(told("say:0 exit:0", "archive-push", "x").run().code()).isEqualTo(10);
    }

    @Test
    void jarOfAnotherUser_isNotUsed() throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can give a file away");
        new ProcessBuilder("chown", "65534", installation.jar("pipeline-").toString())
                .start()
                .waitFor();

        assertThat(told("say:0 exit:0", "archive-push", "x").run().code()).isEqualTo(10);
    }

    @Test
    void truncatedScript_reportsNeitherSuccessNorAbsence() throws IOException, InterruptedException {
        String whole = Files.readString(installation.launcher());
        int from = whole.indexOf("\n", whole.indexOf("trap 'exit")) + 1;
        int answer = whole.indexOf("[ \"$word\" != \"$nonce $code\" ]");
        assertThat(answer).isGreaterThan(from);
        for (int line = from; line <= answer; line = whole.indexOf('\n', line) + 1) {
            Files.writeString(installation.launcher(), whole.substring(0, line));

            int push = quickly("say:0 exit:0", "archive-push", "x")
                    .by("/bin/sh")
                    .run()
                    .code();

            assertThat(push).as("cut at %d", line).isBetween(1, 125);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, tidemark: built", "1, tidemark: the build failed"})
    void demoInAFreshClone_showsTheProgressAndTheErrorsOfTheBuild(int code, String ending)
            throws IOException, InterruptedException {
        Path clone = directory.resolve("clone");
        Path bin = Files.createDirectories(clone.resolve("deploy/bin"));
        Files.createFile(clone.resolve("pom.xml"));
        Files.copy(installation.launcher(), bin.resolve("tidemark"));
        Files.copy(installation.launcher().resolveSibling("java.sh"), bin.resolve("java.sh"));
        Files.writeString(bin.resolve("mvn"), """
        #!/bin/sh
        printf '\\033[0m[INFO] Scanning for projects...\\n'
        echo '[INFO] Building Tidemark: KMIP client 1.0.0     [3/6]'
        echo '[INFO] Compiling 118 source files with javac'
        echo '[ERROR] the disk is full'
        printf '\\033[0m'
        """ + "exit " + code);
        Files.setPosixFilePermissions(bin.resolve("mvn"), PosixFilePermissions.fromString("rwx------"));

        Launch.Ended ended = Launch.of(bin.resolve("tidemark"), "demo")
                .with("PATH", bin.toString())
                .run();

        assertThat(ended.said())
                .contains("[3/6] Tidemark: KMIP client\n", "compiling 118 source files\n", "the disk is full", ending)
                .doesNotContain("Scanning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bin/sh", "/bin/bash"})
    void workingDirectoryThatIsGone_isLeft_andRelativePathsLeadNowhere(String shell)
            throws IOException, InterruptedException {
        Launch.Ended ended = told("property:user.dir say:0 exit:0", "info")
                .with("GONE", directory.resolve("gone").toString())
                .through("mkdir \"$GONE\" && cd \"$GONE\" && rmdir \"$GONE\" && exec " + shell + " \"$@\"")
                .run();

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).contains("user.dir=/proc/deleted-working-directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh -n", "dash -n", "bash --posix -n", "shellcheck -s sh -x -P SCRIPTDIR"})
    void script_passesSyntaxChecksAndShellcheck(String checker) throws IOException, InterruptedException {
        int code = checked(checker);

        assumeTrue(code != 127, "needs: " + checker.substring(0, checker.indexOf(' ')));
        assertThat(code).isZero();
    }

    @Test
    void newestJava_isFoundByItsReleaseFile() throws IOException, InterruptedException {
        Path home = jdk("home", "17.0.1", "echo chosen home; exit 3");
        Path old = jdk("old", "11.0.2", "echo chosen old; exit 4");

        Launch byHome =
                told("exit:0", "archive-push", "x").without("TIDEMARK_JAVA").with("JAVA_HOME", home.toString());
        Launch byOldHome = byHome.with("JAVA_HOME", old.toString());

        assertThat(byHome.run())
                .returns(10, Launch.Ended::code)
                .satisfies(ended -> assertThat(ended.said()).containsOnlyOnce("chosen home"));
        assertThat(byOldHome.run().said()).doesNotContain("chosen old");
    }

    /** Runs a checker on the launcher's script, and returns its exit code; 127 if the checker is not installed. */
    private int checked(String checker) throws IOException, InterruptedException {
        return new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        checker + " \"$1\" >&2",
                        "sh",
                        installation.launcher().toString())
                .inheritIO()
                .start()
                .waitFor();
    }

    private Path jdk(String name, String version, String script) throws IOException {
        Path home = Files.createDirectories(directory.resolve(name));
        Files.createDirectory(home.resolve("bin"));
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        program(home.resolve("bin/java"), script);
        return home;
    }

    private static void program(Path file, String script) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Launch told(String orders, String... arguments) {
        return Launch.of(installation.launcher(), arguments).with("STAND_IN", orders);
    }

    /** Does the same as {@link #told} for orders that need no JVM, in a hundredth of the time. */
    private Launch quickly(String orders, String... arguments) throws IOException {
        Path java = directory.resolve("quick java");
        if (!Files.exists(java)) {
            program(java, Installation.QUICK_JAVA);
        }
        return told(orders, arguments).with("TIDEMARK_JAVA", java.toString());
    }

    private static void await(Path file) {
        for (int step = 0; step < 6_000 && !Files.exists(file); step++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        assertThat(file).exists();
    }
}
