package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.run.SourceEntry;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.LinkTarget;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A stopped data directory that can be backed up, with the WAL that a copy of it needs. Methods block on files.
 *
 * @param keys all keys of pg_tde in the directory; lent
 */
record BackupSource(DataDirectory directory, WalSpan wal, SeenKeys keys, Exclusions exclusions) {
    /** The kernel takes the times of files from a clock that it sets at least a hundred times a second. */
    private static final Duration LAG_OF_FILE_TIMES = Duration.ofMillis(10);

    static BackupSource of(DataDirectory directory, SeenKeys keys, Exclusions exclusions) throws IOException {
        return new BackupSource(directory, WalSpan.of(directory.control(), directory.wal(), keys), keys, exclusions);
    }

    SourceWalk walk(Consumer<String> warnings) throws IOException {
        return new SourceWalk.Stopped(directory, wal, exclusions, warnings);
    }

    /** @throws RefusedForSafety if a server runs on the directory, or ran since it was inspected */
    void requireStillStopped() throws IOException {
        DataDirectory.requireStopped(directory.root());
        PgControl now = DataDirectory.readControl(directory.root());
        if (!now.equals(directory.control())) {
            throw new RefusedForSafety("pg_control of " + directory.root()
                    + " changed during the backup: a server ran on it, and the files that were read are inconsistent");
        }
    }

    /**
     * Returns the manifest's header. Nothing happened in a stopped cluster after its last checkpoint, so start and stop both
     * lie in the second of that checkpoint.
     */
    Header header(BackupLabel label, Node node) {
        PgControl control = directory.control();
        return new Header(
                label,
                BackupKind.FULL,
                null,
                directory.facts(),
                node,
                BackupOrigin.STOPPED,
                control.timeline(),
                wal.redo(),
                new WalPoint(wal.redo(), control.checkpointTime()),
                new WalPoint(wal.stop(), stopTime()),
                null,
                null,
                directory.stat().permissions());
    }

    /**
     * Returns a time that no commit in the directory is later than. pg_control has the checkpoint's time in whole seconds, and commits may
     * lie in the same second. The server wrote the file after them, so the file's own time is more exact, unless it was copied since.
     */
    private Instant stopTime() {
        Instant second = directory.control().checkpointTime();
        Instant endOfSecond = second.plusSeconds(1).minus(1, ChronoUnit.MICROS);
        try {
            Instant written = Files.getLastModifiedTime(directory.root().resolve(PgControl.PATH))
                    .toInstant()
                    .plus(LAG_OF_FILE_TIMES)
                    .truncatedTo(ChronoUnit.MICROS);
            return written.isAfter(second) && written.isBefore(endOfSecond) ? written : endOfSecond;
        } catch (IOException unknown) {
            return endOfSecond;
        }
    }

    List<Tablespace> tablespaces() {
        return directory.tablespaces().stream()
                .map(found -> new Tablespace(
                        found.oid(),
                        LinkTarget.of(found.location()),
                        found.inside(),
                        found.stat().permissions()))
                .toList();
    }

    /** Returns what a backup would take. Lists the directory, but reads no files. */
    BackupPlan plan(Header header) throws IOException {
        long files = 0;
        long directories = 0;
        long bytes = 0;
        List<String> warnings = new ArrayList<>();
        try (SourceWalk walk = walk(warning -> keep(warnings, warning))) {
            for (Optional<SourceWalk.Found> next = walk.next(); next.isPresent(); next = walk.next()) {
                SourceEntry entry = next.get().entry();
                if (entry instanceof SourceFile file) {
                    files++;
                    bytes += file.stat().size();
                } else if (entry instanceof SourceDirectory) {
                    directories++;
                }
            }
        }
        return new BackupPlan(header, tablespaces(), files, directories, bytes, TdeSummary.of(keys), warnings);
    }

    private static void keep(List<String> warnings, String warning) {
        if (warnings.size() < BackupPlan.MAX_WARNINGS) {
            warnings.add(warning);
        }
    }
}
