package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.SourceEntry;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.file.Files;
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
 * Lists the entries of a running server's data directory that belong to a backup. A directory comes before its content. Entries
 * that disappear meanwhile are skipped, because replay removes them from a copy too. {@link LeftOut} says what is left out;
 * {@code pg_control} is missing too, because it is read last. Blocks on files;
 * for one thread at a time.
 *
 * <p>Source: PostgreSQL 17, {@code sendDir} (src/backend/backup/basebackup.c).
 */
final class LiveWalk implements AutoCloseable {
    private static final FilePath WAL = FilePath.of("pg_wal");

    private final Exclusions exclusions;
    private final Consumer<String> warnings;
    private final Consumer<FilePath> hidden;
    private final Map<FilePath, Path> tablespaces = new HashMap<>();
    private final Set<FilePath> reachedByLink = new HashSet<>();
    private final Deque<OpenDirectory> levels = new ArrayDeque<>();

    /**
     * @param tablespaces all tablespaces that are reached by a link
     * @param version name of this server's directory in a tablespace, for example {@code PG_17_202406281}
     * @param warnings receives entries that are not backed up, although somebody may need them
     * @param hidden receives those of them that are links to files of PostgreSQL itself
     */
    LiveWalk(
            Path root,
            List<Tablespace> tablespaces,
            String version,
            Exclusions exclusions,
            Consumer<String> warnings,
            Consumer<FilePath> hidden)
            throws IOException {
        this.hidden = hidden;
        this.exclusions = exclusions;
        this.warnings = warnings;
        for (Tablespace tablespace : tablespaces) {
            this.tablespaces.put(
                    HeaderFiles.TABLESPACES.child(Long.toString(tablespace.oid())),
                    tablespace.location().toPath().resolve(version));
            if (tablespace.inside() != null) {
                reachedByLink.add(tablespace.inside());
            }
        }
        levels.push(OpenDirectory.open(null, root));
    }

    /**
     * Returns the next entry; empty at the end.
     */
    Optional<SourceWalk.Found> next() throws IOException {
        while (!levels.isEmpty()) {
            OpenDirectory level = levels.peek();
            Path onDisk = level.next();
            if (onDisk == null) {
                levels.pop();
                continue;
            }
            SourceEntry entry = visit(level, onDisk);
            if (entry != null) {
                return Optional.of(new SourceWalk.Found(entry, onDisk));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        levels.clear();
    }

    private @Nullable SourceEntry visit(OpenDirectory level, Path onDisk) throws IOException {
        FilePath path = level.pathOf(onDisk);
        if (LeftOut.entry(path) || path.equals(HeaderFiles.CONTROL)) {
            return null;
        }
        try {
            FileStat stat = FileStat.of(onDisk);
            if (exclusions.cover(path)) {
                return stat.isDirectory() ? new SourceDirectory(path, stat) : null;
            }
            if (path.isDirectlyBelow(WAL)) {
                return stat.isDirectory() && LeftOut.content(path) ? new SourceDirectory(path, stat) : null;
            }
            if (stat.isLink()) {
                return link(path, onDisk);
            }
            if (stat.isDirectory()) {
                if (!LeftOut.content(path) && !reachedByLink.contains(path)) {
                    levels.push(OpenDirectory.open(path, onDisk));
                }
                return new SourceDirectory(path, stat);
            }
            if (stat.isFile()) {
                return file(path, level, stat);
            }
        } catch (NoSuchFileException | NotDirectoryException vanished) {
            return null;
        }
        warnings.accept(onDisk + " is neither file nor directory and not backed up");
        return null;
    }

    private static @Nullable SourceEntry file(FilePath path, OpenDirectory level, FileStat stat) {
        RelationSegment relation = RelationSegment.at(path).orElse(null);
        return relation != null && level.isUnloggedContent(relation) ? null : new SourceFile(path, stat, relation);
    }

    private @Nullable SourceEntry link(FilePath path, Path onDisk) throws IOException {
        if (path.isDirectlyBelow(HeaderFiles.TABLESPACES)) {
            Path content = tablespaces.get(path);
            // A tablespace that was created after the backup began is created again by replay.
            if (content != null) {
                levels.push(OpenDirectory.ofOne(path, content));
            }
            return null;
        }
        boolean isWal = path.equals(WAL);
        if (isWal || path.isAtTop() && LeftOut.content(path)) {
            // The copy gets a directory in its place, as in the server's own base backups.
            if (isWal) {
                levels.push(OpenDirectory.open(path, onDisk.toRealPath()));
            }
            return new SourceDirectory(path, FileStat.of(onDisk.toRealPath()));
        }
        if (LeftOut.isPostgresOwn(path)) {
            hidden.accept(path);
        }
        warnings.accept(
                onDisk + (Files.exists(onDisk) ? " is a link" : " is a broken link") + "; its target is not backed up");
        return null;
    }
}
