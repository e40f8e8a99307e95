package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.run.FileStat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The WAL summaries that a server has of its present timeline. Blocks on files. */
final class SummaryDirectory {
    private final Path directory;
    private final TimelineId timeline;

    SummaryDirectory(Path dataDirectory, TimelineId timeline) {
        this.directory = dataDirectory.resolve("pg_wal/summaries");
        this.timeline = timeline;
    }

    /**
     * Returns a text that identifies the very file which summarizes the WAL just before a position; empty if there is none yet. A server that
     * was set back writes summaries of the same names for other WAL, but these are other files.
     */
    Optional<String> identityBefore(Lsn position) throws IOException {
        for (SummaryFile file : list()) {
            if (file.start().isBefore(position) && !file.end().isBefore(position)) {
                FileStat stat = FileStat.of(file.path());
                return Optional.of(file.path().getFileName() + " " + stat.inode() + " " + stat.modified());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the blocks that the WAL between two positions has changed, and perhaps some more.
     *
     * @param mostBytes how much of the heap the result may take
     */
    ChangedBlocks between(Lsn from, Lsn to, long mostBytes) throws IOException, UnusableSummaries {
        ChangedBlocks changed = new ChangedBlocks(mostBytes);
        Lsn reached = from;
        for (SummaryFile file : list()) {
            if (reached.isBefore(to)
                    && !file.start().isAfter(reached)
                    && file.end().isAfter(reached)) {
                file.read(changed);
                reached = file.end();
            }
        }
        if (reached.isBefore(to)) {
            throw new UnusableSummaries("the server has no summary of the WAL at " + reached
                    + ": summarize_wal was off, or wal_summary_keep_time is too short");
        }
        return changed;
    }

    private List<SummaryFile> list() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.flatMap(entry -> SummaryFile.at(entry).stream())
                    .filter(file -> file.timeline() == timeline.number())
                    .sorted(Comparator.comparing(SummaryFile::start))
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
