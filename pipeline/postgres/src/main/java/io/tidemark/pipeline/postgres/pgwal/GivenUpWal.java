package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Tells PostgreSQL that WAL need not be archived, and remembers the gap as an empty file in {@code pg_wal/archive_status}. None of this needs
 * a free block. The methods block.
 */
public record GivenUpWal(Path dataDirectory) {
    static final String SUFFIX = ".given-up";

    /** With this much space, a stopped server can recover. Its first checkpoint removes the rest, and it knows best what standbys need. */
    private static final long ENOUGH_BYTES = 1L << 30;

    private Path status() {
        return dataDirectory.resolve("pg_wal/archive_status");
    }

    /** Records durably that the gap ends with this segment. */
    public void record(WalSegmentName last) throws IOException {
        Path mark = status().resolve(last + SUFFIX);
        try {
            Files.write(mark, new byte[0]);
        } catch (IOException noInode) {
            Files.createLink(mark, status().resolve(last + ".ready"));
        }
        synchronise();
    }

    /** Does what the archiver does after a success. */
    public void markDone(List<String> files) throws IOException {
        for (String file : files) {
            try {
                Files.move(
                        status().resolve(file + ".ready"),
                        status().resolve(file + ".done"),
                        StandardCopyOption.ATOMIC_MOVE);
            } catch (NoSuchFileException archived) {
                // The archiver was faster.
            }
        }
        synchronise();
    }

    private void synchronise() throws IOException {
        try (FileChannel directory = FileChannel.open(status(), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /** Returns the replication slots that keep WAL from before a position. */
    public List<String> slotsBefore(Lsn end) throws IOException {
        return SlotFiles.restarts(dataDirectory).entrySet().stream()
                .filter(slot -> slot.getValue().isBefore(end))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Deletes the oldest segments that are done, until a stopped server has room to start. What its recovery or a slot needs stays.
     *
     * @return how many were deleted
     */
    public int makeRoom() throws IOException {
        // With this file, recovery begins before the checkpoint that pg_control names.
        if (!Files.notExists(dataDirectory.resolve("backup_label"))) {
            return 0;
        }
        PgControl control = PgControl.read(dataDirectory);
        WalSegmentSize size = control.segmentSize();
        Lsn needed = SlotFiles.restarts(dataDirectory).values().stream()
                .reduce(control.redo(), BinaryOperator.minBy(Lsn::compareTo));
        Path wal = dataDirectory.resolve("pg_wal");
        long wanted = Math.max(ENOUGH_BYTES, 4L * size.bytes())
                - Files.getFileStore(wal).getUsableSpace();
        int deleted = 0;
        for (WalSegmentName segment : segments(".done")) {
            if ((long) deleted * size.bytes() < wanted
                    && segment.fits(size)
                    && !segment.end(size).isAfter(needed)) {
                deleted += Files.deleteIfExists(wal.resolve(segment.toString())) ? 1 : 0;
                Files.deleteIfExists(status().resolve(segment + ".done"));
            }
        }
        return deleted;
    }

    /** Forgets the gaps that end before a segment. Never fails: the finding also ends when the repositories show a later backup. */
    public void forgetBefore(WalSegmentName first) {
        try {
            for (WalSegmentName last : segments(SUFFIX).headSet(first)) {
                Files.deleteIfExists(status().resolve(last + SUFFIX));
            }
        } catch (IOException | DirectoryIteratorException notHere) {
            // The data directory may be on another host, or belong to another user.
        }
    }

    private SortedSet<WalSegmentName> segments(String suffix) throws IOException {
        SortedSet<WalSegmentName> found = new TreeSet<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(status(), "*" + suffix)) {
            for (Path entry : entries) {
                if (WalFileName.parse(String.valueOf(entry.getFileName()).replace(suffix, ""))
                                .orElse(null)
                        instanceof WalFileName.Segment segment) {
                    found.add(segment.name());
                }
            }
        }
        return found;
    }
}
