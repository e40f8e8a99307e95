package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells whether a standby has streamed WAL from its primary, without a connection to it. PostgreSQL does not call restore_command while it
 * streams, and calls it at once when the stream ends. So if a segment in {@code pg_wal} was written after the last call, the WAL receiver
 * has written it, and it has streamed until this call. That holds for an idle primary too. The methods block.
 *
 * <p>Source: PostgreSQL 17, {@code WaitForWALToBecomeAvailable} (xlogrecovery.c).
 */
record StreamingSigns(Path directory) {

    /** Returns when the server was started; empty if it does not run. */
    Optional<Instant> serverStart() {
        return PostmasterPid.ifReadable(directory).flatMap(PostmasterPid::started);
    }

    /** Returns whether a segment was written after a time. */
    boolean isWrittenAfter(Instant time) {
        return anySegment(file -> isWrittenAfter(file, time));
    }

    /**
     * Does the same if the last call is not known. Then only a segment counts that is not finished, because PostgreSQL notes each finished
     * or restored one in {@code archive_status}.
     */
    boolean isBegunAfter(Instant time, WalFileName asked) {
        Path status = directory.resolve("pg_wal/archive_status");
        return asked.segment()
                .filter(segment -> anySegment(file -> {
                    String name = String.valueOf(file.getFileName());
                    return WalSegmentName.parse(name)
                                    .withTimeline(segment.timeline())
                                    .equals(segment)
                            && isWrittenAfter(file, time)
                            && Files.notExists(status.resolve(name + ".done"))
                            && Files.notExists(status.resolve(name + ".ready"));
                }))
                .isPresent();
    }

    private boolean anySegment(Predicate<Path> test) {
        try (Stream<Path> files = Files.list(directory.resolve("pg_wal"))) {
            return files.filter(file -> WalSegmentName.isName(String.valueOf(file.getFileName())))
                    .anyMatch(test);
        } catch (IOException | UncheckedIOException unknown) {
            return false;
        }
    }

    /** A segment that the server has only made in advance is full of zeros. */
    private static boolean isWrittenAfter(Path file, Instant time) {
        try {
            if (!Files.getLastModifiedTime(file).toInstant().isAfter(time)) {
                return false;
            }
            try (InputStream in = Files.newInputStream(file)) {
                byte[] first = in.readNBytes(Long.BYTES);
                return !Arrays.equals(first, new byte[first.length]);
            }
        } catch (IOException recycled) {
            return false;
        }
    }
}
