package io.tidemark.pipeline.restore.unarchived;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.directory.Moves;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The WAL of the old cluster that the restored {@code pg_wal} gets, because the repository does not have it. Recovery replays it
 * there, and the server archives it afterwards. Blocks.
 *
 * @param files where each file is when the plan is made
 * @param ready the files that are complete, so that PostgreSQL can archive them
 * @param needed the settings that their replay needs, such as {@code max_connections}
 * @param tablespaces the locations of the tablespaces that they create, by OID
 * @param all everything that the survey has found
 */
public record KeptWal(
        Map<WalFileName, Path> files,
        Set<WalFileName> ready,
        StandbySettings needed,
        Map<Long, String> tablespaces,
        UnarchivedWal all) {
    public static final FilePath STATUS = FilePath.of("pg_wal/archive_status");
    private static final FilePath LIST = FilePath.of(ProvidedWal.FILE);

    /** Returns the paths in the restored directory that these files and their marks have. */
    public Set<FilePath> paths(ManifestSurvey survey) {
        Set<FilePath> paths = new HashSet<>();
        files.keySet().forEach(name -> paths.add(RestoredPaths.WAL.child(name.toString())));
        if (survey.directories().containsKey(STATUS)) {
            ready.forEach(name -> paths.add(STATUS.child(name + ".ready")));
        }
        if (!ready.isEmpty()) {
            paths.add(LIST);
        }
        return paths;
    }

    /** Returns the files that only the old cluster has, and that the restored {@code pg_wal} does not get. */
    public List<Path> leftOut() {
        Set<Path> placed = new HashSet<>(files.values());
        return all.onlyHere().stream().filter(file -> !placed.contains(file)).toList();
    }

    /** Returns the oldest complete segment. Empty if there is none. */
    public Optional<WalSegmentName> firstToArchive() {
        return ready.stream()
                .filter(WalFileName.Segment.class::isInstance)
                .flatMap(name -> name.segment().stream())
                .min(WalSegmentName::compareTo);
    }

    /** Returns when each WAL file in a directory was last changed. */
    public static Map<Path, FileTime> changesIn(Path directory) throws IOException {
        Map<Path, FileTime> changes = new HashMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (WalFileName.parse(entry.getFileName().toString()).isPresent() && Files.exists(entry)) {
                    changes.put(entry, Files.getLastModifiedTime(entry));
                }
            }
        }
        return changes;
    }

    /** Fails if a server has written WAL since the plan was made: the plan does not know those commits. */
    public void requireUnchanged() throws IOException {
        Map<Path, FileTime> now = new HashMap<>();
        for (Path directory :
                all.seen().keySet().stream().map(Path::getParent).distinct().toList()) {
            now.putAll(changesIn(directory));
        }
        if (!now.equals(all.seen())) {
            throw new RefusedForSafety(
                    "the WAL of the old cluster has changed since the plan was made",
                    "make sure that its server is stopped, and run the restore again; nothing was changed");
        }
    }

    /**
     * Copies the files that are not in the restored {@code pg_wal} yet. They are not linked, because PostgreSQL writes over
     * segments that it has replayed.
     *
     * @param keys null for a cluster without pg_tde. Otherwise the segments get the restored server's new WAL key
     */
    public void copyTo(Places places, DirectoryState start, Moves moves, @Nullable RestoredKeys keys)
            throws IOException {
        Path wal = places.wal();
        if (start == DirectoryState.INTERRUPTED) {
            // The interrupted run may have had another target, and copied other files.
            removeWal(wal);
            removeWal(wal.resolve(STATUS.name()));
            Files.deleteIfExists(LIST.under(places.root()));
        }
        for (Map.Entry<WalFileName, Path> file : files.entrySet()) {
            Path from = moves.now(file.getValue());
            Path to = wal.resolve(file.getKey().toString());
            if (keys != null && file.getKey().segment().isPresent()) {
                boolean whole = file.getKey() instanceof WalFileName.Segment && ready.contains(file.getKey());
                all.reader()
                        .copyFor(
                                keys,
                                file.getValue(),
                                from,
                                to,
                                whole ? SegmentCheck.Extent.WHOLE : SegmentCheck.Extent.PARTIAL);
            } else if (!from.equals(to)) {
                WalFiles.copy(from, to);
            }
        }
        if (!files.isEmpty()) {
            SafeDirectory.sync(wal);
        }
    }

    private static void removeWal(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> entries =
                    Files.newDirectoryStream(directory, "{[0-9A-F][0-9A-F][0-9A-F]*,xlogtemp.*}")) {
                for (Path entry : entries) {
                    Files.delete(entry);
                }
            }
        }
    }

    /**
     * Tells PostgreSQL to archive the complete files, and archive-get that they are here.
     *
     * @param at returns the writer for a directory of the restore
     */
    public void announce(Places places, ManifestSurvey survey, Function<Path, SafeDirectory> at) throws IOException {
        if (survey.directories().containsKey(STATUS)) {
            Places.Spot status = places.spot(STATUS);
            for (WalFileName name : ready) {
                at.apply(status.base()).replace(status.path().child(name + ".ready"), new byte[0]);
            }
        }
        if (!ready.isEmpty()) {
            at.apply(places.root()).replace(LIST, ProvidedWal.content(ready));
        }
    }

    @Override
    public String toString() {
        return UnarchivedWal.describe(files.keySet());
    }
}
