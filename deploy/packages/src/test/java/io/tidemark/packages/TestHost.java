package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A new Debian host that has booted with systemd, and whose PostgreSQL 15 runs. It has no Java, no source tree and no network but its own
 * loopback, and disappears with all its processes when it is closed. The script {@code test-host} says more.
 */
public final class TestHost implements AutoCloseable {
    private static final Path SCRIPT = Release.ROOT.resolve("deploy/packages/src/test/sh/test-host");
    private static final String SECONDS = "600";

    private static final String ADMINISTRATOR = """
            useradd -m -s /bin/bash admin && chmod 700 /home/admin
            echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
            echo AWS_EC2_METADATA_DISABLED=true >>/etc/environment
            ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
            echo 127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub) >/root/.ssh/known_hosts
            install -d -o admin /home/admin/.ssh && install -o admin /root/.ssh/id_ed25519.pub /home/admin/.ssh/authorized_keys
            """;

    private final Path directory;
    private final List<String> mounts;
    private final Thread removal = new Thread(this::remove);

    /** The exit code and the output of a command. */
    public record Outcome(int code, String said) {
        String success(String command) {
            assertThat(code).as("%s%n%s", command, said).isZero();
            return said;
        }
    }

    private TestHost(Path directory, List<String> mounts) {
        this.directory = directory;
        this.mounts = mounts;
    }

    /**
     * Boots a host. Skips the test if that is not possible on this machine.
     *
     * @param mounts files of this machine that the host can read, each as {@code FROM:TO}
     */
    public static TestHost start(String... mounts) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs: root, for a host of its own");
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/debootstrap")), "needs: debootstrap, for a Debian host");
        TestHost host = new TestHost(
                Files.createTempDirectory(Path.of("/var/tmp"), "tidemark-host-"),
                Stream.concat(Stream.of(Release.PACKAGES + ":/packages"), Stream.of(mounts))
                        .toList());
        Runtime.getRuntime().addShutdownHook(host.removal);
        host.script("base", List.of()).success("base");
        host.boot();
        host.succeed(ADMINISTRATOR);
        return host;
    }

    void boot() throws IOException {
        script("boot", mounts).success("boot");
    }

    /** Shuts the host down in good order, and returns the WAL files that the server of this data directory has not archived. */
    List<String> shutDown(String data) throws IOException {
        script("off", List.of()).success("off");
        try (Stream<Path> files = Files.list(directory.resolve("changes" + data + "/pg_wal/archive_status"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".ready"))
                    .toList();
        }
    }

    /** Kills all processes of the host at once. */
    void kill() throws IOException {
        script("kill", List.of()).success("kill");
    }

    /** Returns where this machine has the host's {@code /shared}. */
    public Path shared() {
        return directory.resolve("shared");
    }

    /** The output goes into a file, because a process that stays would keep a pipe open. */
    private Outcome script(String verb, List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(SCRIPT.toString(), verb, directory.toString()));
        words.addAll(arguments);
        Path output = Files.createTempFile("test-host", ".out");
        try {
            Process process = new ProcessBuilder(words)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            return new Outcome(
                    process.waitFor(), new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            Files.delete(output);
        }
    }

    /** Runs lines of bash as root, in {@code /root}, until one fails. */
    public Outcome run(String command) throws IOException {
        Outcome outcome = script("run", List.of("timeout", "-k", "5", SECONDS, "bash", "-ec", command));
        System.out.println(Instant.now() + " " + directory.getFileName() + " $ " + command + "\n" + outcome.said());
        return outcome;
    }

    /** Does the same, and returns the output. The lines must succeed. */
    public String succeed(String command) throws IOException {
        return run(command).success(command);
    }

    /** Lets an administrator with sudo log in, and type these lines in a home that nobody else can read. They must succeed. */
    String type(String command) throws IOException {
        return succeed("ssh admin@127.0.0.1 " + quoted("set -e\n" + command));
    }

    String asPostgres(String command) throws IOException {
        return as("postgres", command);
    }

    /** Runs a command as another user, who cannot read the working directory. Only psql leaves it, because it would complain. */
    String as(String user, String command) throws IOException {
        return succeed("runuser -u " + user + " -- bash -ec " + quoted("psql() { env -C / psql \"$@\"; }; " + command));
    }

    String sql(String statement) throws IOException {
        return asPostgres("psql -XAtqc " + quoted(statement));
    }

    /** Runs a command as PostgreSQL's user again and again until it prints this text. */
    void await(String command, String expected) throws IOException {
        asPostgres(repeated("said=$(" + command + ") && [ \"$said\" = " + quoted(expected) + " ]"));
    }

    void awaitSql(String query, String expected) throws IOException {
        await("psql -XAtqc " + quoted(query), expected);
    }

    /** Runs a command as root again and again until it succeeds. */
    public void awaitSuccess(String command) throws IOException {
        succeed(repeated(command));
    }

    private static String repeated(String command) {
        return "until " + command
                + "; do [ $SECONDS -lt 300 ] || { echo \"waited in vain: $said\"; exit 1; }; sleep 1; done";
    }

    public void write(String file, String text) throws IOException {
        succeed("mkdir -p $(dirname " + file + ") && printf %s " + quoted(text) + " >" + file);
    }

    public static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private void remove() {
        try {
            script("remove", List.of()).success("remove");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the ends of the logs, which are gone afterwards. */
    @Override
    public void close() throws IOException {
        run(
                "journalctl -n 80 -o short-precise -u 'tidemark*' -u 'postgres*' -u kms; tail -n 30 /var/log/postgresql/*.log");
        remove();
        Runtime.getRuntime().removeShutdownHook(removal);
    }
}
