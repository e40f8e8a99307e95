package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.Account;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets the commands of one cluster mount with FUSE, as instant recovery needs it. Make it before the cluster's first server, and close it before the
 * cluster.
 *
 * <p>Without udev only root may open {@code /dev/fuse}. So under root each such command gets a mount namespace of its own, with a node of the usual
 * mode. The cluster's directory is a shared mount, so that all other processes see what is mounted there.
 */
public final class Fuse implements AutoCloseable {
    private static final String WITH_DEVICE = """
            mount --make-rslave /dev && mount --bind "$0" /dev/fuse && mount -o remount,bind,dev /dev/fuse && exec "$@"
            """;

    private final Cluster cluster;
    private final Programs programs;

    /** Skips the test if this host has no FUSE. */
    public Fuse(Cluster cluster) throws IOException {
        this.cluster = cluster;
        // The file system and its filler must be children of the command, not of a Java process that other tests share.
        this.programs = allow(cluster.directory(), cluster.inOwnProcesses());
    }

    /** Returns programs that can mount below a directory, until {@link #release}. Skips the test if this host has no FUSE. */
    public static Programs allow(Path below, Programs programs) throws IOException {
        assumeTrue(isPossible(), "needs: /dev/fuse, fusermount3, and a build with libfuse3-dev");
        Account account = programs.account();
        if (account.prefix().isEmpty()) {
            return programs;
        }
        String directory = below.toString();
        String node = below.resolve("fuse").toString();
        assumeTrue(
                Mounts.succeeds("mknod", "-m", "666", node, "c", "10", "229")
                        && Mounts.succeeds("mount", "--rbind", directory, directory)
                        && Mounts.succeeds("mount", "--make-rshared", directory),
                "needs: the right to mount");
        List<String> prefix = new ArrayList<>(
                List.of("unshare", "--mount", "--propagation=unchanged", "sh", "-c", WITH_DEVICE, node));
        // fusermount3 is a set-user-ID program.
        account.prefix().stream().filter(word -> !word.equals("--no-new-privs")).forEach(prefix::add);
        return programs.as(new Account(account.uid(), prefix));
    }

    public static boolean isPossible() {
        return Files.isWritable(Path.of("/dev/fuse"))
                && Files.isExecutable(Path.of("/usr/bin/fusermount3"))
                && Files.isExecutable(
                        Path.of(System.getProperty("tidemark.root"), "pipeline/target/tidemark/lib/tidemark-fs"));
    }

    /** Returns Tidemark for the commands that mount or unmount. */
    public Product product() {
        return over(cluster.product());
    }

    /** Does the same for another configuration. */
    public Product over(Product configured) {
        return configured.with(programs);
    }

    /** Runs such a command, which must succeed, and returns what it has said. */
    public String run(String verb, String... arguments) {
        Programs.Outcome outcome = product().run(verb, arguments);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.said();
    }

    /** Runs {@code restore --instant} into the directory of a server, which then runs. Without {@code --in-place} that is a copy. */
    public String restore(PostgresServer server, String... options) {
        return run("restore", instant(server, options));
    }

    /** Returns the arguments of that command. */
    public String[] instant(PostgresServer server, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--instant",
                "--to=" + server.dataDirectory(),
                "--port=" + server.choosePort(),
                "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"),
                "--set=cluster.prod.connection=" + cluster.connection(server)));
        words.addAll(List.of(options));
        return words.toArray(String[]::new);
    }

    /** Makes each filler that starts from now on fetch only what the server reads, so that a test does not depend on its pace. */
    public void hold(Path data) throws IOException {
        Path record = data.resolve(FillingDirectory.NAME).resolve("filling.json");
        Path changed = Files.writeString(
                record.resolveSibling("held"),
                Files.readString(record).replace("\"fill\":\"all\"", "\"fill\":\"read\""),
                StandardOpenOption.CREATE,
                StandardOpenOption.SYNC);
        cluster.programs().account().give(changed);
        Files.move(changed, record, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Gives another data directory the {@code tidemark.filling} that {@code pg_rewind} makes. That program would also read all pages through the
     * mount, which ends the filling.
     */
    public void copyFilling(Path from, Path to) {
        String script = "mkdir -m 700 \"$0\" && cp -r base filling.json keys list map \"$0\" && cd \"$0\""
                + " && mkdir mount && cp -r base mount && touch lock socket unfinished";
        Programs.Outcome copied = cluster.programs()
                .run(
                        List.of(
                                "sh",
                                "-c",
                                script,
                                to.resolve(FillingDirectory.NAME).toString()),
                        from.resolve(FillingDirectory.NAME),
                        Duration.ofMinutes(1));
        assertThat(copied.exit()).as(copied.said()).isZero();
    }

    /** Returns the process of {@code tidemark-fs} that serves a data directory. */
    public static Optional<ProcessHandle> fileSystem(Path data) {
        try {
            return new FillingDirectory(data)
                    .process().stream().boxed().findFirst().flatMap(ProcessHandle::of);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the filler as {@code kill -9} does. The file system starts another. */
    public static void killFiller(Path data) {
        fileSystem(data).orElseThrow().descendants().toList().forEach(ProcessHandle::destroyForcibly);
    }

    /** Kills the file system, and waits for its end. Its filler notices that, and ends too. */
    public static void killFileSystem(PostgresServer server) {
        fileSystem(server.dataDirectory()).orElseThrow().destroyForcibly();
        Cluster.await(server, () -> fileSystem(server.dataDirectory()).isEmpty(), "the file system has ended");
    }

    /** Returns all processes whose working directory lies in a directory. */
    public static List<ProcessHandle> processesIn(Path directory) {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    try {
                        return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                                .startsWith(directory);
                    } catch (IOException endedOrForeign) {
                        return false;
                    }
                })
                .toList();
    }

    /** Kills all file systems of the cluster, and removes their mounts. */
    @Override
    public void close() throws IOException {
        release(cluster.directory(), programs);
    }

    /** Does the same for the directory and the programs of {@link #allow}. */
    public static void release(Path directory, Programs programs) throws IOException {
        processesIn(directory).stream()
                .filter(process -> process.info().command().orElse("").endsWith("/tidemark-fs"))
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()).toList().stream())
                .forEach(ProcessHandle::destroyForcibly);
        for (Path point : Mounts.below(directory)) {
            if (point.endsWith(FillingDirectory.NAME + "/mount")) {
                Mounts.succeeds("fusermount3", "-uz", point.toString());
            }
        }
        if (!programs.account().prefix().isEmpty()) {
            Mounts.succeeds("umount", "--lazy", directory.toString());
        }
    }
}
