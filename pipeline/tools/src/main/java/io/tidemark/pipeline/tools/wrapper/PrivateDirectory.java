package io.tidemark.pipeline.tools.wrapper;

import io.tidemark.pipeline.base.host.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A directory that only its owner can enter. Closing it deletes it with its content. The methods block. */
final class PrivateDirectory implements AutoCloseable {
    private static final Path IN_MEMORY = Path.of("/dev/shm");
    private static final String SAFE = "/[A-Za-z0-9_./+-]*";

    private final Path path;

    private PrivateDirectory(Path path) {
        this.path = path;
    }

    /** Makes a directory for pipes, which store no data. Its path needs no quotes in a shell. */
    static PrivateDirectory forPipes() throws IOException {
        Path directory = TemporaryDirectory.writable();
        return in(directory.toString().matches(SAFE) ? directory : Path.of("/tmp"));
    }

    /** Makes a directory for plain WAL, if the user has allowed files. It is in memory if the system has {@code /dev/shm}. */
    static PrivateDirectory forPlaintext() throws IOException {
        return Files.isDirectory(IN_MEMORY) && Files.isWritable(IN_MEMORY) ? in(IN_MEMORY) : forPipes();
    }

    private static PrivateDirectory in(Path parent) throws IOException {
        return new PrivateDirectory(Files.createTempDirectory(parent, "tidemark-tde-"));
    }

    Path path() {
        return path;
    }

    /**
     * Prevents that files are created or deleted in the directory. A program that wants to replace a pipe by a file then fails.
     */
    void freeze() throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("r-x------"));
    }

    /** Deletes a file of the frozen directory. After a cancellation, another thread may close the directory at the same time. */
    synchronized void remove(Path file) throws IOException {
        thaw();
        Files.delete(file);
        freeze();
    }

    private void thaw() throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }

    @Override
    public synchronized void close() throws IOException {
        if (Files.exists(path)) {
            thaw();
            removeContent(path);
            Files.delete(path);
        }
    }

    private static void removeContent(Path directory) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (Files.isDirectory(entry, java.nio.file.LinkOption.NOFOLLOW_LINKS)) {
                    removeContent(entry);
                }
                Files.delete(entry);
            }
        }
    }
}
