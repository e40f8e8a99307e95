package io.tidemark.it.child;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.demo.servers.PackageInstaller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A directory for a fetched program, in a cache outside of the source tree, so that a new clone need not fetch it again. It is made when a
 * test first needs it. If several test processes need it at once, one makes it and the others wait.
 */
final class KeptDirectory {
    /** Servers do not run as root, and cannot read root's home. {@code .ci/common.sh} chooses the same place. */
    private static final Path CACHE = "root".equals(System.getProperty("user.name"))
            ? Path.of("/var/cache/tidemark-tests")
            : Path.of(System.getProperty("user.home"), ".cache/tidemark-tests");

    /** It is shorter than a test's own limit, so that the failure names the download. Only long tests compile programs. */
    private static final int MINUTES = Integer.getInteger("tidemark.effort", 1) > 1 ? 20 : 8;

    private final String name;

    /** @param packages their names and versions; other versions get another directory */
    KeptDirectory(String packages) {
        this.name = packages.replaceAll("[^A-Za-z0-9.]+", "-");
    }

    /**
     * Returns the directory, which all users can read, and makes it if necessary. It is made in its place, because environments of conda
     * cannot be moved. A file in it tells it from one that a killed process has left.
     *
     * @param usable tests whether a complete directory still works
     * @param maker fills an empty directory; may throw an exception
     */
    Path made(Predicate<Path> usable, Consumer<Path> maker) {
        Path home = CACHE.resolve(name);
        Path complete = home.resolve(".complete");
        // A file lock keeps out other processes only.
        synchronized (KeptDirectory.class) {
            try (FileChannel channel = FileChannel.open(
                            Files.createDirectories(CACHE).resolve(name + ".lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
                    FileLock lock = channel.lock()) {
                if (Files.notExists(complete) || !usable.test(home)) {
                    Files.deleteIfExists(complete);
                    Files.deleteIfExists(log());
                    ScratchDirectory.delete(home);
                    maker.accept(Files.createDirectory(home));
                    runs("chmod", "a+rx", CACHE.toString());
                    runs("chmod", "-R", "a+rX", home.toString());
                    Files.createFile(complete);
                }
                return home;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Runs a command for some minutes at most, and returns whether it succeeded. Its output goes to a log file beside the
     * directory.
     */
    boolean runs(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
            builder.environment().remove("PYTHONPATH");
            Process process = builder.start();
            try {
                if (!process.waitFor(MINUTES, TimeUnit.MINUTES)) {
                    throw new AssertionError(String.join(" ", command) + " has not ended after " + MINUTES
                            + " minutes. Its output:\n" + lastLog());
                }
                return process.exitValue() == 0;
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (IOException none) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Returns an installer whose commands run as those of {@link #runs}. */
    PackageInstaller installer() {
        return new PackageInstaller(command -> runs(command.toArray(String[]::new)));
    }

    /** Returns the output of the commands. */
    String lastLog() {
        try {
            return Files.readString(log(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "nothing: " + e;
        }
    }

    private Path log() {
        return CACHE.resolve(name + ".log");
    }
}
