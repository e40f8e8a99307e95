package io.tidemark.pipeline.tools.wrapper;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A named pipe to another process, which can open it only once, because its name is then deleted. Otherwise a second reader
 * would begin where the first one has stopped, and take the middle of a segment for a whole one. The methods block.
 */
final class NamedPipe {
    private final PrivateDirectory directory;
    private final Path path;

    // Both are guarded by this.
    private boolean opened;
    private @Nullable RandomAccessFile standIn;

    private NamedPipe(PrivateDirectory directory, Path path) {
        this.directory = directory;
        this.path = path;
    }

    /** Creates a pipe with {@code mkfifo}, because Java has no call for this. */
    static NamedPipe make(PrivateDirectory directory, String name) throws IOException, InterruptedException {
        Path path = directory.path().resolve(name);
        Process made = new ProcessBuilder("mkfifo", "-m", "600", path.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(made.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        if (made.waitFor() != 0) {
            throw new IOException("mkfifo: " + said.strip());
        }
        directory.freeze();
        return new NamedPipe(directory, path);
    }

    Path path() {
        return path;
    }

    /** Waits until the other process opens the pipe for reading, or {@linkplain #otherProcessEnded has ended}. */
    OutputStream openForWriting() throws IOException {
        return new FileOutputStream(path.toFile());
    }

    /**
     * Waits until the other process opens the pipe for writing, or {@linkplain #otherProcessEnded has ended}. In the second case,
     * the stream is empty.
     */
    InputStream openForReading() throws IOException {
        // Use a buffer: a FileInputStream would ask for its position, which pipes do not have.
        return new BufferedInputStream(new FileInputStream(path.toFile()));
    }

    /** Opens a reading end in this process. Call this after the writing end is open. */
    InputStream otherEnd() throws IOException {
        return new FileInputStream(path.toFile());
    }

    /** Deletes the pipe's name, after both processes have opened it. */
    synchronized void removeName() throws IOException {
        opened = true;
        directory.remove(path);
        if (standIn != null) {
            standIn.close();
            standIn = null;
        }
    }

    /**
     * Releases a thread that waits for the other process, because that process has ended. For this, it opens both ends of the
     * pipe at once, which never waits.
     */
    synchronized void otherProcessEnded() {
        if (!opened && standIn == null) {
            try {
                standIn = new RandomAccessFile(path.toFile(), "rw");
            } catch (IOException gone) {
                // The directory was deleted, so nobody waits.
                opened = true;
            }
        }
    }
}
