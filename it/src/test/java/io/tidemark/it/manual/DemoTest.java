package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Shipped;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.Minio;
import io.tidemark.pipeline.demo.scratch.Account;
import io.tidemark.pipeline.demo.scratch.ProcessTree;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.demo.servers.MinioProcess;
import io.tidemark.pipeline.demo.servers.PyKmipProcess;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the demos as the README says, and compares their output with the manual. If root runs the tests, some demos run as root, and the
 * others as an ordinary user.
 */
final class DemoTest {
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Path LAUNCHER =
            Shipped.installation().orElse(ROOT.resolve("deploy")).resolve("bin/tidemark");
    private static final String PAGE = "docs/start/demo.md";
    private static final String SYSTEM_PATH = "/usr/bin:/bin";
    private static final Account CALLER = new Account(0, List.of());
    private static final int SCREEN_LINES = 32;
    private static final int INTERRUPTED = 10;

    private final ScratchDirectory scratch = ScratchDirectory.create("d");
    private final Path outputs = scratch.readable("outputs");
    private final Path bin = scratch.readable("bin");
    private final Path home = scratch.given("home");

    /** The demo's temporary directory. Its name is short, because Unix sockets are made far below it. */
    private final Path temporary = scratch.root()
            .resolveSibling("t" + Integer.toHexString(scratch.root().hashCode()));

    private final Map<String, String> variables = new HashMap<>();
    private final List<Programs.Running> demos = new ArrayList<>();

    /** The processes that a demo was seen to start. */
    private final Set<ProcessHandle> seen = new HashSet<>();

    /** The shared memory that its PostgreSQL servers were seen to use. */
    private final Set<Path> sharedMemory = new HashSet<>();

    DemoTest() throws IOException {
        scratch.account().give(Files.createDirectory(temporary));
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
        variables.putAll(Map.of(
                "PATH",
                bin + ":" + SYSTEM_PATH,
                "HOME",
                home.toString(),
                "TIDEMARK_JAVA",
                Shipped.java().toString(),
                "TIDEMARK_JAVA_OPTS",
                "-Djava.io.tmpdir=" + temporary + " -Duser.home=" + home));
    }

    @AfterEach
    void cleanUp() {
        demos.forEach(demo -> new ProcessTree(demo.process().toHandle()).end());
        seen.forEach(ProcessHandle::destroyForcibly);
        ScratchDirectory.delete(temporary);
        scratch.close();
    }

    @Test
    void demo_ofAnOrdinaryUser_printsTheScreenOfTheManual_andLeavesNothing() throws Exception {
        Files.createSymbolicLink(bin.resolve("psql"), PostgresClients.programs().resolve("psql"));

        String output = succeed(start(ordinaryUser()));

        assertThat(ShownOutput.lasting(output))
                .isEqualTo(ShownOutput.of(PAGE, "The first demo"))
                .hasSizeLessThanOrEqualTo(SCREEN_LINES);
        requireNothingLeft();
    }

    @Test
    void demo_withoutPsql_restoresACopy_andCtrlCInTheLastRecoveryLeavesNothing() throws Exception {
        // Debian's psql does this if no client is installed.
        Files.writeString(bin.resolve("psql"), "#!/bin/sh\nexit 1\n");
        Files.setPosixFilePermissions(bin.resolve("psql"), PosixFilePermissions.fromString("rwxr-xr-x"));

        String output = pressCtrlC(start(CALLER), "restored/postmaster.pid");

        assertThat(ShownOutput.lasting(output)).containsSequence(ShownOutput.of(PAGE, "Without psql"));
        requireNothingLeft();
    }

    @Test
    void demo_ofAnEncryptedCluster_withKeep_leavesRepositoryAndRestoredCluster() throws Exception {
        String output = succeed(start(CALLER, "--tde", "--keep"));

        assertThat(output)
                .contains("Every row is back without the old key", "SIMULATED")
                .doesNotContain("NOT the same");
        assertThat(entries(temporary)).hasSize(1);
        Path kept = entries(temporary).get(0);
        assertThat(kept.resolve("restored/PG_VERSION")).exists();
        assertThat(kept.resolve("repository/harbour/tidemark.json")).exists();
        assertThat(kept.resolve("restored/postmaster.pid")).doesNotExist();
        assertThat(running()).isEmpty();
        String look = output.lines().reduce("", (earlier, line) -> line);
        assertThat(programs(CALLER)
                        .run(List.of("sh", "-c", look), outputs, LIMIT)
                        .output())
                .containsPattern("[0-9]{8}T[0-9]{6}Z-");
    }

    @Test
    void stack_printsWhatTheManualShows_andLeavesNothing() throws Exception {
        putServersOnThePath();

        String output = succeed(start(CALLER, "--stack"));

        assertThat(ShownOutput.lasting(output)).isEqualTo(ShownOutput.of(PAGE, "The whole stack"));
        requireNothingLeft();
    }

    @Test
    void stack_ofAnOrdinaryUser_afterCtrlC_leavesNothing() throws Exception {
        putServersOnThePath();

        String output = pressCtrlC(start(ordinaryUser(), "--stack"), "s3/data/backups");

        assertThat(output).contains("PyKMIP", "MinIO");
        requireNothingLeft();
    }

    @Test
    void stack_withoutServers_fetchesNothingWithoutAYes() throws Exception {
        assumeTrue(
                Stream.of("minio", "pykmip-server").noneMatch(name -> Files.exists(Path.of("/usr/bin", name))),
                "needs: no MinIO or PyKMIP in /usr/bin");
        putMicromambaOnThePath();

        Programs.Outcome outcome = watch(start(CALLER, "--stack"), () -> false);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(2);
        assertThat(outcome.errors()).contains(MinioProcess.PACKAGE, PyKmipProcess.PACKAGES.get(0), "--yes");
        requireNothingLeft();
    }

    @Test
    void stack_withYes_fetchesTheServers() throws Exception {
        assumeTrue(Effort.atLeast(2), "needs: an effort above 1, because it downloads both servers");
        putMicromambaOnThePath();
        System.getenv().forEach(variables::putIfAbsent);

        assertThat(succeed(start(ordinaryUser(), "--stack", "--yes")))
                .contains("Fetching minio", "Fetching pykmip", "Every row is back");
        requireNothingLeft();
    }

    @Test
    void stack_withPgTde_simulatesNothing() throws Exception {
        Path programs = PgTde.installed().installation().resolve("bin");
        putServersOnThePath();

        String output = succeed(start(ordinaryUser(), "--stack", "--pg-bin", programs.toString()));

        assertThat(ShownOutput.lasting(output)).containsSequence(ShownOutput.of(PAGE, "With the real pg_tde"));
        assertThat(output).contains("Nothing is simulated", "Every row is back").doesNotContain("SIMULATED");
        requireNothingLeft();
    }

    private void putServersOnThePath() throws IOException {
        Files.createSymbolicLink(bin.resolve("minio"), Minio.PROGRAM.file());
        Files.createSymbolicLink(
                bin.resolve("pykmip-server"), PyKmip.PROGRAM.interpreter().resolveSibling("pykmip-server"));
    }

    private void putMicromambaOnThePath() throws IOException {
        Optional<Path> micromamba = SearchPath.find("micromamba");
        assumeTrue(micromamba.isPresent(), "needs: micromamba");
        Files.createSymbolicLink(bin.resolve("micromamba"), micromamba.orElseThrow());
    }

    /** Returns the caller, or in root's place another user. */
    private Account ordinaryUser() {
        List<String> test = List.of(
                "test", "-x", LAUNCHER.toString(), "-a", "-x", Shipped.java().toString());
        assumeTrue(
                programs(scratch.account()).run(test, outputs, LIMIT).succeeded(),
                "needs: a Tidemark and a Java that all users can run");
        return scratch.account();
    }

    private Programs programs(Account account) {
        return new Programs(account, outputs, variables, Clock.systemUTC());
    }

    /** Starts a demo in a process group of its own, as a shell does. */
    private Programs.Running start(Account account, String... options) {
        Stream<String> words = Stream.concat(
                Stream.of("setsid", "env", "--default-signal=INT", LAUNCHER.toString(), "demo"), Stream.of(options));
        Programs.Running demo = programs(account).start(words.toList(), home);
        demos.add(demo);
        return demo;
    }

    private String succeed(Programs.Running demo) throws Exception {
        Programs.Outcome outcome = watch(demo, () -> false);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.output();
    }

    /** Interrupts the demo as soon as its directory has a file, and returns its output. */
    private String pressCtrlC(Programs.Running demo, String file) throws Exception {
        Programs.Outcome outcome = watch(
                demo, () -> entries(temporary).stream().anyMatch(directory -> Files.exists(directory.resolve(file))));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(INTERRUPTED);
        assertThat(outcome.errors()).isEqualTo("tidemark: interrupted\n");
        return outcome.output();
    }

    /** Notes the demo's processes until it ends. A terminal sends Ctrl-C to the whole process group. */
    private Programs.Outcome watch(Programs.Running demo, BooleanSupplier isTimeForCtrlC) throws Exception {
        boolean pressed = false;
        Duration pause = Duration.ofMillis(200);
        for (long looks = 0; looks < LIMIT.toMillis() / pause.toMillis() && !demo.endsWithin(pause); looks++) {
            boolean press = !pressed && isTimeForCtrlC.getAsBoolean();
            if (press || looks % 5 == 0) {
                noteProcesses(demo);
            }
            if (press) {
                pressed = true;
                new ProcessBuilder(
                                "sh", "-c", "kill -s INT -- -" + demo.process().pid())
                        .inheritIO()
                        .start()
                        .waitFor();
            }
        }
        Programs.Outcome outcome = demo.outcome(Duration.ZERO);
        System.out.println(outcome.said());
        return outcome;
    }

    private void noteProcesses(Programs.Running demo) {
        demo.process().descendants().forEach(seen::add);
        for (ProcessHandle process : inTheDemosDirectory()) {
            seen.add(process);
            process.descendants().forEach(seen::add);
            Pattern.compile("/dev/shm/PostgreSQL\\.[0-9]+")
                    .matcher(ofProcess(process, "maps"))
                    .results()
                    .forEach(file -> sharedMemory.add(Path.of(file.group())));
        }
    }

    /** PostgreSQL is no descendant of the demo, but its command line names its directory. */
    private List<ProcessHandle> inTheDemosDirectory() {
        return ProcessHandle.allProcesses()
                .filter(process -> ofProcess(process, "cmdline").contains(temporary + "/tidemark-demo-"))
                .toList();
    }

    /** Returns the command lines of the demo's processes that still run. A zombie has none. */
    private List<String> running() {
        return Stream.concat(seen.stream().filter(ProcessHandle::isAlive), inTheDemosDirectory().stream())
                .map(process -> ofProcess(process, "cmdline"))
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private static String ofProcess(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), file), StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }

    private void requireNothingLeft() {
        assertThat(running()).as("processes left behind").isEmpty();
        assertThat(entries(temporary)).as("temporary files left behind").isEmpty();
        assertThat(entries(home)).as("files left in the home directory").isEmpty();
        assertThat(sharedMemory).as("shared memory left behind").noneMatch(Files::exists);
    }

    private static List<Path> entries(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
