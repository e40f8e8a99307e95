package io.tidemark.pipeline.base.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file into memory, with a limit for each kind of file. A longer file is refused by its size, and a file that tells no size, as those in
 * {@code /proc} do, when the limit is reached. The methods block.
 */
public enum WholeFile {
    /** Timeline histories, labels, pg_control, postmaster.pid, and Tidemark's own notes. */
    SMALL(1 << 20),
    /** PostgreSQL's configuration files, and the host's tables of mounts, users and processes. */
    SETTINGS(16 << 20),
    /** pg_tde's key files and key rings. */
    KEYS(64 << 20),
    /** Lists that grow with a cluster: the files of a filling, and the definitions of a dump. */
    LIST(256 << 20);

    private final int mostBytes;

    WholeFile(int mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** A file is longer than its kind may be. */
    public static final class TooLong extends FileSystemException {
        private static final long serialVersionUID = 1;

        private TooLong(Path file, String size, int limit) {
            super(file.toString(), null, "it has " + size + " bytes, and the limit is " + limit);
        }
    }

    /** Returns the content. If the file keeps its size, there is no other copy, so the caller can wipe a key. */
    public byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            if (size > mostBytes) {
                throw new TooLong(file, Long.toString(size), mostBytes);
            }
            byte[] expected = new byte[(int) size];
            int read = in.readNBytes(expected, 0, expected.length);
            byte[] more = in.readNBytes(mostBytes - read + 1);
            if (read + more.length > mostBytes) {
                throw new TooLong(file, "more than " + mostBytes, mostBytes);
            }
            return read == size && more.length == 0
                    ? expected
                    : ByteBuffer.allocate(read + more.length)
                            .put(expected, 0, read)
                            .put(more)
                            .array();
        }
    }

    /** Returns the content as Latin-1, which keeps each byte whatever the encoding is. */
    public String text(Path file) throws IOException {
        return new String(bytes(file), StandardCharsets.ISO_8859_1);
    }

    /** Bytes that are not UTF-8 are replaced, and are no error. */
    public String utf8(Path file) throws IOException {
        return new String(bytes(file), StandardCharsets.UTF_8);
    }

    /** Returns at most so many bytes from the end of a log, which may have any length. */
    public static String endOf(Path log, int bytes) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - bytes));
            return new String(in.readNBytes(bytes), StandardCharsets.UTF_8);
        }
    }
}
