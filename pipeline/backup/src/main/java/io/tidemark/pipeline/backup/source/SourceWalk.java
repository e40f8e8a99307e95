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
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the entries of a data directory that belong to a backup. A directory comes before its content; otherwise the order is that of the
 * names. {@link LeftOut} says what is left out. {@link Stopped} and {@link Running} have what depends on the server. Blocks on files; for one
 * thread at a time.
 *
 * <p>Source: PostgreSQL 17, {@code sendDir} (src/backend/backup/basebackup.c).
 */
abstract sealed class SourceWalk implements AutoCloseable {
    private static final FilePath WAL = FilePath.of("pg_wal");

    private final Exclusions exclusions;
    final Consumer<String> warnings;
    final Deque<OpenDirectory> levels = new ArrayDeque<>();

    /** @param warnings receives entries that are not backed up, although somebody may need them */
    private SourceWalk(Path root, Exclusions exclusions, Consumer<String> warnings) throws IOException {
        this.exclusions = exclusions;
        this.warnings = warnings;
        levels.push(OpenDirectory.open(null, root));
    }

    /** @param onDisk the entry's path on this machine */
    record Found(SourceEntry entry, Path onDisk) {}

    /** Returns the next entry; empty at the end. */
    final Optional<Found> next() throws IOException {
        while (!levels.isEmpty()) {
            OpenDirectory level = levels.peek();
            Path onDisk = level.next();
            if (onDisk == null) {
                levels.pop();
                continue;
            }
            try {
                SourceEntry entry = visit(level, onDisk);
                if (entry != null) {
                    return Optional.of(new Found(entry, onDisk));
                }
            } catch (NoSuchFileException | NotDirectoryException e) {
                vanished(onDisk, e);
            }
        }
        return Optional.empty();
    }

    @Override
    public final void close() {
        levels.clear();
    }

    private @Nullable SourceEntry visit(OpenDirectory level, Path onDisk) throws IOException {
        FilePath path = level.pathOf(onDisk);
        if (LeftOut.entry(path) || isReadLater(path)) {
            return null;
        }
        FileStat stat = FileStat.of(onDisk);
        if (exclusions.cover(path)) {
            return stat.isDirectory() ? new SourceDirectory(path, stat) : null;
        }
        if (stat.isDirectory() && LeftOut.content(path)) {
            return new SourceDirectory(path, stat);
        }
        if (path.isDirectlyBelow(WAL)) {
            return stat.isFile() && isOwnWal(path.name()) ? new SourceFile(path, stat, null) : null;
        }
        if (stat.isLink()) {
            // For example a pg_stat_tmp in memory. A server needs the directory, but not its content.
            return path.isAtTop() && LeftOut.content(path)
                    ? new SourceDirectory(path, FileStat.of(onDisk.toRealPath()))
                    : link(path, onDisk, stat);
        }
        if (stat.isDirectory()) {
            if (!isTablespace(path)) {
                levels.push(OpenDirectory.open(path, onDisk));
            }
            return new SourceDirectory(path, stat);
        }
        if (stat.isFile()) {
            RelationSegment relation = RelationSegment.at(path).orElse(null);
            return relation != null && level.isUnloggedContent(relation) ? null : new SourceFile(path, stat, relation);
        }
        warnings.accept(onDisk + " is neither file nor directory and not backed up");
        return null;
    }

    abstract boolean isReadLater(FilePath path);

    /** Returns whether the backup takes this file of {@code pg_wal}. */
    abstract boolean isOwnWal(String name);

    /** Returns whether this directory is the location of a tablespace. Its content is then found through the link. */
    abstract boolean isTablespace(FilePath directory);

    /** Returns the entry that stands for a link, and enters its target if that belongs to the backup. */
    abstract @Nullable SourceEntry link(FilePath path, Path onDisk, FileStat stat) throws IOException;

    /** Fails unless the walk may go on without an entry that could not be found. */
    abstract void vanished(Path onDisk, FileSystemException why) throws IOException;

    /** Keeps links, and takes the WAL that the copy needs. Fails with {@link RefusedForSafety} if the directory changes, or if a link hides data. */
    static final class Stopped extends SourceWalk {
        private final DataDirectory source;
        private final WalSpan wal;

        Stopped(DataDirectory source, WalSpan wal, Exclusions exclusions, Consumer<String> warnings)
                throws IOException {
            super(source.root(), exclusions, warnings);
            this.source = source;
            this.wal = wal;
        }

        @Override
        boolean isReadLater(FilePath path) {
            return false;
        }

        @Override
        boolean isOwnWal(String name) {
            return wal.belongs(name);
        }

        @Override
        boolean isTablespace(FilePath directory) {
            return source.tablespaceAt(directory) != null;
        }

        @Override
        SourceEntry link(FilePath path, Path onDisk, FileStat stat) throws IOException {
            if (path.equals(WAL)) {
                levels.push(OpenDirectory.open(path, source.wal()));
                return new SourceLink(path, stat, LinkTarget.of(source.wal()));
            }
            if (path.isDirectlyBelow(HeaderFiles.TABLESPACES)) {
                TablespaceSource tablespace = source.tablespaces().stream()
                        .filter(one -> one.link().equals(path))
                        .findFirst()
                        .orElseThrow(() -> new RefusedForSafety(
                                onDisk + " appeared while the directory was read: it is not stopped"));
                if (Files.isDirectory(tablespace.content())) {
                    levels.push(OpenDirectory.ofOne(path, tablespace.content()));
                }
                return new SourceLink(path, stat, LinkTarget.of(tablespace.location()));
            }
            if (LeftOut.isPostgresOwn(path)) {
                throw new RefusedForSafety(
                        onDisk + " is a link, and PostgreSQL's own files are in its target",
                        "only pg_wal and tablespaces may be links; move the files back");
            }
            warnings.accept(onDisk + " is a link; its target is not backed up");
            return new SourceLink(path, stat, LinkTarget.ofLink(onDisk));
        }

        @Override
        void vanished(Path onDisk, FileSystemException why) throws IOException {
            if (Files.exists(onDisk, LinkOption.NOFOLLOW_LINKS)) {
                throw why;
            }
            throw new RefusedForSafety(onDisk + " vanished while the directory was read: it is not stopped", why);
        }
    }

    /** Finds what the server's own base backup would have: no links and no WAL. {@code pg_control} is read last, by the caller. */
    static final class Running extends SourceWalk {
        private final Consumer<FilePath> hidden;
        private final Map<FilePath, Path> contents = new HashMap<>();
        private final Set<FilePath> locations = new HashSet<>();

        /**
         * @param tablespaces all tablespaces that are reached by a link
         * @param version name of this server's directory in a tablespace, for example {@code PG_17_202406281}
         * @param hidden receives the links to files of PostgreSQL itself
         */
        Running(
                Path root,
                List<Tablespace> tablespaces,
                String version,
                Exclusions exclusions,
                Consumer<String> warnings,
                Consumer<FilePath> hidden)
                throws IOException {
            super(root, exclusions, warnings);
            this.hidden = hidden;
            for (Tablespace tablespace : tablespaces) {
                contents.put(
                        HeaderFiles.TABLESPACES.child(Long.toString(tablespace.oid())),
                        tablespace.location().toPath().resolve(version));
                if (tablespace.inside() != null) {
                    locations.add(tablespace.inside());
                }
            }
        }

        @Override
        boolean isReadLater(FilePath path) {
            return path.equals(HeaderFiles.CONTROL);
        }

        @Override
        boolean isOwnWal(String name) {
            return false;
        }

        @Override
        boolean isTablespace(FilePath directory) {
            return locations.contains(directory);
        }

        @Override
        @Nullable
        SourceEntry link(FilePath path, Path onDisk, FileStat stat) throws IOException {
            if (path.equals(WAL)) {
                levels.push(OpenDirectory.open(path, onDisk.toRealPath()));
                return new SourceDirectory(path, FileStat.of(onDisk.toRealPath()));
            }
            if (path.isDirectlyBelow(HeaderFiles.TABLESPACES)) {
                Path content = contents.get(path);
                // A tablespace that was created after the backup began is created again by replay.
                if (content != null) {
                    levels.push(OpenDirectory.ofOne(path, content));
                }
                return null;
            }
            if (LeftOut.isPostgresOwn(path)) {
                hidden.accept(path);
            }
            warnings.accept(onDisk + (Files.exists(onDisk) ? " is a link" : " is a broken link")
                    + "; its target is not backed up");
            return null;
        }

        @Override
        void vanished(Path onDisk, FileSystemException why) {
            // Replay removes the entry from a copy too.
        }
    }
}
