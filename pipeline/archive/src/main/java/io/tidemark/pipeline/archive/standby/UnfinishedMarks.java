package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Remembers the segments that a standby has got before they were complete. With {@code archive_mode = always}, PostgreSQL offers every fetched file to
 * the archiver, and offers the segment again when it has streamed the rest. Source: PostgreSQL 17, {@code KeepFileRestoredFromArchive}
 * (xlogarchive.c), {@code XLogWalRcvClose} (walreceiver.c). The methods block.
 */
public record UnfinishedMarks(Path dataDirectory) {
    /** PostgreSQL ignores other endings than its own in {@code archive_status}, and backups leave that directory empty. */
    private static final String ENDING = ".tidemark-unfinished";

    /** Marks a segment durably, and removes the marks of segments that are gone. */
    public void add(WalSegmentName segment) throws IOException {
        if (has(segment)) {
            return;
        }
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(Files.createDirectories(status()), "*" + ENDING)) {
            for (Path mark : marks) {
                if (Files.notExists(status().resolveSibling(
                                String.valueOf(mark.getFileName()).replace(ENDING, "")))) {
                    Files.deleteIfExists(mark);
                }
            }
        }
        SmallFile.create(status().resolve(segment + ENDING), new byte[0], "rw-------");
    }

    /** Returns whether the segment was unfinished once. It may be complete by now. */
    public boolean has(WalSegmentName segment) {
        return Files.exists(status().resolve(segment + ENDING));
    }

    private Path status() {
        return dataDirectory.resolve("pg_wal/archive_status");
    }
}
