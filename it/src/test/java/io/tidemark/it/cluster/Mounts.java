package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.pipeline.base.host.MountedDirectories;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;

/** Mounts file systems for scenarios. Only root may do that, and not in every container. */
public final class Mounts {
    private Mounts() {}

    /** Runs {@code mount} or {@code umount}, and returns whether it has succeeded. */
    public static boolean succeeds(String... command) throws IOException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(command[0] + " was interrupted");
        }
    }

    /** Mounts an empty file system of this size on a directory, and returns the directory. Skips the test if that is not allowed. */
    public static Path disk(Path directory, long bytes) throws IOException {
        assumeTrue(
                succeeds(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + bytes + ",mode=777",
                        "tidemark-test",
                        directory.toString()),
                "needs: mount, for which this is not root");
        return directory;
    }

    /** Changes the size of a {@link #disk}. */
    public static void resize(Path disk, long bytes) throws IOException {
        assertThat(succeeds("mount", "-o", "remount,size=" + bytes, disk.toString()))
                .isTrue();
    }

    /** Returns the mount points in a directory and its subdirectories. */
    public static List<Path> below(Path directory) throws IOException {
        return MountedDirectories.words(MountedDirectories.MOUNTED, MountedDirectories.MOUNTED_POINT).stream()
                .map(Path::of)
                .filter(point -> point.startsWith(directory))
                .toList();
    }
}
