package io.tidemark.pipeline.restore.directory;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.WalReader;
import io.tidemark.pipeline.wal.WalRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reads and copies WAL files on this host. Blocks: for the scheduler of files. */
final class WalFiles {
    private static final int BUFFER_BYTES = 1 << 16;

    private WalFiles() {}

    /**
     * Reads the records of segments that follow each other, up to the first one that PostgreSQL would not replay.
     *
     * @param first the name of the segment in the first file
     */
    static WalEnd read(WalSegmentName first, List<Path> segments, TimelineHistory history, Consumer<WalRecord> records)
            throws IOException {
        WalReader reader = new WalReader(first, history, records);
        byte[] buffer = new byte[BUFFER_BYTES];
        for (Path segment : segments) {
            try (InputStream in = Files.newInputStream(segment)) {
                for (int read = in.read(buffer); read > 0 && reader.end().isEmpty(); read = in.read(buffer)) {
                    reader.feed(ByteBuffer.wrap(buffer, 0, read));
                }
            }
        }
        return reader.finish();
    }

    /**
     * Copies a file with its time, which tells a later restore until when the server ran. The copy has its name only when it is
     * complete. The caller makes the directory durable.
     */
    static void copy(Path from, Path to) throws IOException {
        // PostgreSQL removes files with such names when it starts.
        Path unfinished = to.resolveSibling("xlogtemp.tidemark");
        Files.deleteIfExists(unfinished);
        try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ);
                FileChannel out = FileChannel.open(
                        unfinished,
                        Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            long size = in.size();
            for (long at = 0; at < size; ) {
                at += in.transferTo(at, size - at, out);
            }
            Files.setLastModifiedTime(unfinished, Files.getLastModifiedTime(from));
            out.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(unfinished);
            throw e;
        }
        Files.move(unfinished, to, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Gives a file a second name if the file system allows it, and copies it otherwise. Nobody may write to it afterwards. */
    static void linkOrCopy(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from.toRealPath());
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            copy(from, to);
        }
    }
}
