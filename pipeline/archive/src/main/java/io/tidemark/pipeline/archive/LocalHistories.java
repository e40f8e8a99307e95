package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the timeline histories in a server's {@code pg_wal}, and knows which of them the server is on. Blocks. */
final class LocalHistories {
    private final Path directory;

    private LocalHistories(Path directory) {
        this.directory = directory;
    }

    static LocalHistories in(Path dataDirectory) {
        return new LocalHistories(dataDirectory.resolve("pg_wal"));
    }

    /** @param file that PostgreSQL offers; the histories lie in the same directory */
    static LocalHistories beside(Path file) {
        return new LocalHistories(file.resolveSibling("."));
    }

    /**
     * Returns the history of the timeline that the server is on, without ancestors if its file is missing or damaged. A primary's control file
     * names that timeline. During a recovery it can name an earlier one for minutes, but the server has a segment of the one that it replays.
     *
     * @param replayed where replay is; null if that is not known, and then the first segment of a timeline counts
     */
    TimelineHistory current(Origin origin, @Nullable Lsn replayed) {
        PgControl control = origin.control().orElse(null);
        TimelineId timeline = control == null ? TimelineId.FIRST : control.latestTimeline();
        if (control == null || control.state().isInArchiveRecovery() || origin.isStandby()) {
            WalSegmentSize size = origin.segmentSize();
            timeline = after(timeline).stream()
                    .flatMap(history -> replayed == null
                            ? history.firstSegment(size).stream()
                            : Stream.of(WalSegmentName.of(history.ownerOf(replayed.plus(-1)), replayed.plus(-1), size)))
                    .filter(segment -> Files.isRegularFile(directory.resolve(segment.toString())))
                    .map(WalSegmentName::timeline)
                    .reduce(timeline, BinaryOperator.maxBy(TimelineId::compareTo));
        }
        return orNone(timeline);
    }

    /** Returns the history of a timeline, without ancestors if its file is missing or damaged. */
    TimelineHistory orNone(TimelineId timeline) {
        return sound(timeline).orElse(TimelineHistory.none(timeline));
    }

    /** Returns the history of a timeline. If the file is missing, any earlier timeline may be its ancestor. */
    TimelineHistory of(TimelineId timeline) {
        return timeline.number() > 1 && Files.exists(path(timeline))
                ? read(timeline)
                : TimelineHistory.assumed(timeline);
    }

    /** @throws IntegrityFailed if the file is missing, or is no history */
    TimelineHistory read(TimelineId timeline) {
        Path path = path(timeline);
        try {
            return TimelineHistory.parse(timeline, text(path));
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed(path + " is not a timeline history: " + e.getMessage(), e);
        }
    }

    /** Returns the histories of all later timelines, in no order. Damaged files are passed over. */
    List<TimelineHistory> after(TimelineId timeline) {
        List<TimelineHistory> later = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.history")) {
            for (Path file : files) {
                WalFileName.parse(file.getFileName().toString())
                        .map(WalFileName::timeline)
                        .filter(found -> found.compareTo(timeline) > 0)
                        .flatMap(this::sound)
                        .ifPresent(later::add);
            }
        } catch (IOException | DirectoryIteratorException e) {
            throw new PostgresFailed("cannot list " + directory.normalize() + ": " + e.getMessage(), e);
        }
        return later;
    }

    /** Returns the history of a timeline; empty if the file is missing or damaged. The push of that file reports the damage. */
    Optional<TimelineHistory> sound(TimelineId timeline) {
        try {
            return Optional.of(read(timeline));
        } catch (IntegrityFailed missingOrDamaged) {
            return Optional.empty();
        }
    }

    private Path path(TimelineId timeline) {
        return directory.resolve(timeline + ".history").normalize();
    }

    /**
     * Reads a small text that PostgreSQL has written. It may have any encoding, but only its ASCII characters matter, so it is
     * read as Latin-1.
     */
    static String text(Path path) {
        try {
            return WholeFile.SMALL.text(path);
        } catch (WholeFile.TooLong e) {
            throw new IntegrityFailed(SystemWords.of(e), e);
        } catch (NoSuchFileException e) {
            throw new IntegrityFailed(path + " was removed while it was read", e);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + path + ": " + e.getMessage(), e);
        }
    }
}
