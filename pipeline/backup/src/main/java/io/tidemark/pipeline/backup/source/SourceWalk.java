package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.SourceEntry;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceLink;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.LinkTarget;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the entries of a stopped data directory that belong to a backup. A directory comes before its content; otherwise the
 * order is that of the names. {@link LeftOut} says what is left out.
 */
final class SourceWalk implements AutoCloseable {
    private static final FilePath WAL = FilePath.of("pg_wal");
    private static final FilePath TABLESPACES = FilePath.of("pg_tblspc");

    private final DataDirectory source;
    private final WalSpan wal;
    private final Exclusions exclusions;
    private final Consumer<String> warnings;
    private final Deque<OpenDirectory> levels = new ArrayDeque<>();

    /** @param warnings receives entries that are not backed up, although somebody may need them */
    SourceWalk(DataDirectory source, WalSpan wal, Exclusions exclusions, Consumer<String> warnings) throws IOException {
        this.source = source;
        this.wal = wal;
        this.exclusions = exclusions;
        this.warnings = warnings;
        levels.push(OpenDirectory.open(null, source.root()));
    }

    /**
     * An entry that was found.
     *
     * @param onDisk its path on this machine
     */
    record Found(SourceEntry entry, Path onDisk) {}

    /**
     * Returns the next entry; empty at the end.
     *
     * @throws RefusedForSafety if the directory changes, or if a link hides data
     */
    Optional<Found> next() throws IOException {
        while (!levels.isEmpty()) {
            OpenDirectory level = levels.peek();
            Path entry = level.next();
            if (entry == null) {
                levels.pop();
                continue;
            }
            Optional<SourceEntry> found = visit(level, entry);
            if (found.isPresent()) {
                return Optional.of(new Found(found.get(), entry));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        levels.clear();
    }

    private Optional<SourceEntry> visit(OpenDirectory level, Path onDisk) throws IOException {
        FilePath path = level.pathOf(onDisk);
        if (LeftOut.entry(path)) {
            return Optional.empty();
        }
        FileStat stat;
        try {
            stat = FileStat.of(onDisk);
        } catch (NoSuchFileException e) {
            throw new RefusedForSafety(onDisk + " vanished while the directory was read: it is not stopped", e);
        }
        if (exclusions.cover(path)) {
            return stat.isDirectory() ? Optional.of(new SourceDirectory(path, stat)) : Optional.empty();
        }
        if (path.isDirectlyBelow(WAL)) {
            return walEntry(path, stat);
        }
        if (stat.isLink()) {
            return link(path, onDisk, stat);
        }
        if (stat.isDirectory()) {
            return Optional.of(directory(path, onDisk, stat));
        }
        if (stat.isFile()) {
            return file(path, level, stat);
        }
        warnings.accept(onDisk + " is neither file nor directory and not backed up");
        return Optional.empty();
    }

    private SourceEntry directory(FilePath path, Path onDisk, FileStat stat) throws IOException {
        // The content of a tablespace inside the data directory is found through its link.
        if (!LeftOut.content(path) && source.tablespaceAt(path) == null) {
            levels.push(OpenDirectory.open(path, onDisk));
        }
        return new SourceDirectory(path, stat);
    }

    private static Optional<SourceEntry> file(FilePath path, OpenDirectory level, FileStat stat) {
        RelationSegment relation = RelationSegment.at(path).orElse(null);
        if (relation != null && level.isUnloggedContent(relation)) {
            return Optional.empty();
        }
        return Optional.of(new SourceFile(path, stat, relation));
    }

    private Optional<SourceEntry> walEntry(FilePath path, FileStat stat) {
        if (stat.isDirectory() && LeftOut.content(path)) {
            return Optional.of(new SourceDirectory(path, stat));
        }
        return stat.isFile() && wal.belongs(path.name())
                ? Optional.of(new SourceFile(path, stat, null))
                : Optional.empty();
    }

    private Optional<SourceEntry> link(FilePath path, Path onDisk, FileStat stat) throws IOException {
        if (path.equals(WAL)) {
            levels.push(OpenDirectory.open(path, source.wal()));
            return Optional.of(new SourceLink(path, stat, LinkTarget.of(source.wal())));
        }
        if (path.isDirectlyBelow(TABLESPACES)) {
            return Optional.of(tablespaceLink(path, onDisk, stat));
        }
        if (path.isAtTop() && LeftOut.content(path)) {
            // For example a pg_stat_tmp in memory. A server needs the directory, but not its content.
            return Optional.of(new SourceDirectory(path, FileStat.of(onDisk.toRealPath())));
        }
        if (LeftOut.isPostgresOwn(path)) {
            throw new RefusedForSafety(
                    onDisk + " is a link, and PostgreSQL's own files are in its target",
                    "only pg_wal and tablespaces may be links; move the files back");
        }
        warnings.accept(onDisk + " is a link; its target is not backed up");
        return Optional.of(new SourceLink(path, stat, LinkTarget.ofLink(onDisk)));
    }

    private SourceEntry tablespaceLink(FilePath path, Path onDisk, FileStat stat) throws IOException {
        for (TablespaceSource tablespace : source.tablespaces()) {
            if (tablespace.link().equals(path)) {
                if (Files.isDirectory(tablespace.content())) {
                    levels.push(OpenDirectory.ofOne(path, tablespace.content()));
                }
                return new SourceLink(path, stat, LinkTarget.of(tablespace.location()));
            }
        }
        throw new RefusedForSafety(onDisk + " appeared while the directory was read: it is not stopped");
    }
}
