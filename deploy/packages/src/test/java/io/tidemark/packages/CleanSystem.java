package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A new Debian system with PostgreSQL, rpm and an SSH server. Commands run in it one after the other, as root. It has no Java, no source tree
 * and no network but its own loopback, and disappears with all its processes when it is closed.
 */
final class CleanSystem implements AutoCloseable {
    private static final Path MODULE = Path.of("").toAbsolutePath();
    static final Path TARGET = MODULE.resolve("target");
    static final Path PACKAGES = TARGET.resolve("release");
    private static final Path TOOLS = TARGET.resolve("tools");
    private static final String SCRIPT =
            MODULE.resolve("src/test/sh/clean-system").toString();
    private static final Path BASE = TARGET.resolve("clean-system");
    /** Marks the end of a command's output. */
    private static final String END = "== end of the output == ";

    private static final int SECONDS = 300;

    private final Process shell;
    private final OutputStream commands;
    private final BufferedReader output;

    /** The exit code and the output of a command. */
    record Outcome(int code, String said) {}

    private CleanSystem(Process shell) {
        this.shell = shell;
        this.commands = shell.getOutputStream();
        this.output = new BufferedReader(new InputStreamReader(shell.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Starts a system. Skips the test if that is not possible on this machine. */
    static CleanSystem start() throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs: root, for a system of its own");
        for (String tool : List.of("debootstrap", "unshare", "ip")) {
            boolean found = Stream.of("/usr/sbin", "/usr/bin", "/sbin", "/bin")
                    .anyMatch(place -> Files.isExecutable(Path.of(place, tool)));
            assumeTrue(found, "needs: " + tool + ", for a clean Debian system");
        }
        make();
        ProcessBuilder builder = new ProcessBuilder(SCRIPT, "enter", BASE.toString(), PACKAGES.toString());
        CleanSystem system = new CleanSystem(builder.redirectErrorStream(true).start());
        system.succeed("true");
        return system;
    }

    /**
     * Makes the base system if it does not exist. It is kept until the next {@code mvn clean}, because making it takes minutes.
     */
    private static synchronized void make() throws IOException, InterruptedException {
        Files.createDirectories(TOOLS);
        // The base system of an earlier build may lack this program.
        if (Files.exists(BASE.resolve("usr/bin/rpm"))) {
            return;
        }
        Path log = TARGET.resolve("clean-system.log");
        Process process = new ProcessBuilder(SCRIPT, "make", BASE.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(process.waitFor()).as(() -> "see " + log).isZero();
    }

    /** Returns the path of MinIO inside each system. Skips the test if the program cannot be had. */
    static String minio() throws IOException, InterruptedException {
        Files.createDirectories(TOOLS);
        Path log = TARGET.resolve("minio.log");
        Process process = new ProcessBuilder(
                        SCRIPT, "minio", TOOLS.resolve("minio").toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assumeTrue(process.waitFor() == 0, "needs: minio, or micromamba, which fetches it; see " + log);
        return "/tools/minio";
    }

    /** Returns the path that a file of this machine has inside each system. */
    static String brought(Path file) throws IOException {
        Files.createDirectories(TOOLS);
        Files.copy(file, TOOLS.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        return "/tools/" + file.getFileName();
    }

    /** Returns whether the build has made a package whose name ends like this. */
    static boolean isPackaged(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(PACKAGES)) {
            return files.anyMatch(file -> file.toString().endsWith(suffix));
        }
    }

    /** Returns the path, inside the system, of the only package whose name ends like this. */
    static String packaged(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(PACKAGES)) {
            List<String> found = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .toList();
            assertThat(found).as("packages that end with " + suffix).hasSize(1);
            return "/packages/" + found.get(0);
        }
    }

    /** Runs a bash command to its end. */
    Outcome run(String command) throws IOException {
        String here = "END_OF_THE_COMMAND";
        String line =
                "timeout -k 5 %d bash -c \"$(cat <<'%2$s'\n%3$s\n%2$s\n)\" </dev/null 2>&1; printf '\\n%4$s%%d\\n' $?\n"
                        .formatted(SECONDS, here, command, END);
        commands.write(line.getBytes(StandardCharsets.UTF_8));
        commands.flush();
        StringBuilder said = new StringBuilder();
        for (String next = output.readLine(); next != null; next = output.readLine()) {
            if (next.startsWith(END)) {
                Outcome outcome = new Outcome(
                        Integer.parseInt(next.substring(END.length())),
                        said.toString().strip());
                System.out.println("$ " + command + "\n" + outcome.said());
                return outcome;
            }
            said.append(next).append('\n');
        }
        throw new AssertionError("the system has ended in: " + command + "\n" + said);
    }

    /** Runs a command that must succeed, and returns its output. */
    String succeed(String command) throws IOException {
        Outcome outcome = run(command);
        assertThat(outcome.code()).as(command + "\n" + outcome.said()).isZero();
        return outcome.said();
    }

    /** Runs a command as PostgreSQL's user. It must succeed. */
    String asPostgres(String command) throws IOException {
        return as("postgres", command);
    }

    /** Runs a command as another user. It must succeed. */
    String as(String user, String command) throws IOException {
        return succeed("cd / && runuser -u " + user + " -- bash -c '" + command.replace("'", "'\\''") + "'");
    }

    /** Runs a command as PostgreSQL's user again and again until it prints this text. */
    void await(String command, String expected) throws IOException {
        asPostgres("for n in $(seq 600); do said=$(" + command + ") && [ \"$said\" = '" + expected
                + "' ] && exit 0; sleep 0.1; done; echo \"not within a minute: $said\"; exit 1");
    }

    @Override
    public void close() throws IOException {
        commands.close();
        shell.destroyForcibly().onExit().join();
    }
}
