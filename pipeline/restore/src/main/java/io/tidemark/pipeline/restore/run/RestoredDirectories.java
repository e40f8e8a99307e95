package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredKeyFiles;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.files.WritingGate;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The directories that one restore writes into: the data directory, the tablespaces, and {@code pg_wal} if it lies elsewhere.
 * Each of them has a {@link RestoreMarker} from {@link #mark} to {@link #publish}. Blocks: for the scheduler of files.
 */
final class RestoredDirectories {
    /** The name of {@code pg_control} until all other files are durable. */
    static final FilePath CONTROL_UNTIL_LAST = FilePath.of("global/pg_control.tidemark");

    private final RestorePlan plan;
    private final RestoreMarker marker;
    private final KeptFiles kept;
    /** The entries of the backup in whose place the old cluster's own are. */
    private final Set<FilePath> replaced = ConcurrentHashMap.newKeySet();

    private final Set<FilePath> added = ConcurrentHashMap.newKeySet();
    private final WritingGate gate = new WritingGate();
    private final Map<Path, SafeDirectory> bases = new ConcurrentHashMap<>();

    RestoredDirectories(RestorePlan plan, RestoreMarker marker) {
        this.plan = plan;
        this.marker = marker;
        this.kept = plan.old().files();
    }

    /** The data directory. */
    SafeDirectory root() {
        return at(plan.places().root());
    }

    SafeDirectory at(Path directory) {
        return bases.computeIfAbsent(directory, path -> new SafeDirectory(path, plan.start(), gate, ownFileMode()));
    }

    /** Waits until steps that change files have ended. After that no file is changed any more. */
    void stopWriting() {
        gate.shut();
    }

    /** Makes the data directory and the directories outside of it, and writes the marker into each. */
    void mark() throws IOException {
        mark(plan.places().root());
        for (LinkedDirectory place : plan.places().outside()) {
            mark(place.directory());
        }
    }

    private void mark(Path directory) throws IOException {
        boolean existed = Files.isDirectory(directory);
        SafeDirectory base = at(directory);
        base.createBase();
        base.write(FilePath.of(RestoreMarker.NAME), marker.write());
        SafeDirectory.sync(directory);
        Path parent = directory.getParent();
        // an existing directory may lie in one that this user may pass through but not read
        if (parent != null && (!existed || Files.isReadable(parent))) {
            SafeDirectory.sync(parent);
        }
    }

    /** Makes all directories that lie within these. */
    void makeSubdirectories() throws IOException {
        for (FilePath directory : plan.survey().directories().keySet()) {
            if (plan.places().at(directory).isEmpty() && !kept.covers(directory)) {
                Places.Spot spot = plan.places().spot(directory);
                at(spot.base()).createDirectory(spot.path());
            }
        }
    }

    /** Makes the links. They come after the files, so that no file can be written through a link. */
    void makeLinks() throws IOException {
        for (LinkedDirectory place : plan.places().outside()) {
            at(plan.places().root()).createLink(place.link(), place.directory());
        }
        for (Map.Entry<FilePath, Path> link : kept.links().entrySet()) {
            root().createLink(link.getKey(), link.getValue());
        }
    }

    /** Writes files that the backup may lack. One that is kept of the old cluster stays. */
    void add(Map<FilePath, byte[]> files) throws IOException {
        for (Map.Entry<FilePath, byte[]> file : files.entrySet()) {
            if (!kept.has(file.getKey()) && !plan.survey().ownHistories().contains(file.getKey())) {
                Places.Spot spot = plan.places().spot(file.getKey());
                at(spot.base()).replace(spot.path(), file.getValue());
                added.add(file.getKey());
            }
        }
    }

    void replaced(FilePath entry) {
        replaced.add(entry);
    }

    /**
     * Sets the final mode of every directory and makes it durable. Fails if a directory has other entries than those that the
     * restore has put there.
     *
     * @param keys null for a cluster that pg_tde does not encrypt
     */
    void finish(@Nullable RestoredKeys keys) throws IOException {
        for (Map.Entry<FilePath, ManifestLine.StoredDirectory> entry :
                plan.survey().directories().descendingMap().entrySet()) {
            if (plan.places().at(entry.getKey()).isPresent() || kept.covers(entry.getKey())) {
                continue;
            }
            Places.Spot spot = plan.places().spot(entry.getKey());
            Path directory = spot.path().under(spot.base());
            int made = keys == null ? 0 : RestoredKeyFiles.entriesIn(entry.getKey(), keys);
            requireOnlyOurs(
                    directory,
                    entry.getKey(),
                    plan.survey().entriesIn(entry.getKey())
                            + made
                            + plan.config()
                                    .entriesIn(
                                            directory,
                                            below -> plan.survey()
                                                    .directories()
                                                    .containsKey(entry.getKey().child(FilePath.nameOf(below)))));
            at(spot.base()).finishDirectory(directory, entry.getValue().mode());
        }
        for (LinkedDirectory place : plan.places().outside()) {
            requireOnlyOurs(place.directory(), place.link(), plan.survey().entriesIn(place.link()) + 1);
            at(place.directory()).finishDirectory(place.directory(), place.mode());
        }
        Path root = plan.places().root();
        int rings = keys == null ? 0 : RestoredKeyFiles.entriesAtTop(keys);
        requireOnlyOurs(root, null, plan.survey().entriesAtTop() + OwnFiles.entriesAtTop(plan) + rings + 1);
        at(root).finishDirectory(root, rootMode());
    }

    /** PostgreSQL starts only if its data directory has the mode 0700 or 0750. */
    private FileMode rootMode() {
        FileMode mode = plan.draft().backup().directoryMode();
        return new FileMode((mode.bits() & 0050) == 0050 ? 0750 : 0700);
    }

    /** The mode that the server gives to its own files: the group may read them if it may read the data directory. */
    private FileMode ownFileMode() {
        return new FileMode(rootMode().equals(new FileMode(0750)) ? 0640 : 0600);
    }

    /**
     * Fails if somebody else has put a file into the directory: the file is not removed, and must not become part of the
     * cluster.
     *
     * @param path that of the directory in the cluster; null for the data directory itself
     * @param written how many entries the backup and the restore have for it. What is kept of the old cluster does not count
     */
    private void requireOnlyOurs(Path directory, @Nullable FilePath path, int written) throws IOException {
        long planned = written
                + added.stream()
                        .filter(one -> path != null && one.isDirectlyBelow(path))
                        .count()
                - replaced.stream()
                        .filter(one -> path == null ? one.isAtTop() : one.isDirectlyBelow(path))
                        .count();
        int found = 0;
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(directory, entry -> !RenamedCluster.isIgnored(entry))) {
            for (Path entry : entries) {
                if (kept.isEmpty()
                        || !kept.has(path == null ? FilePath.nameOf(entry) : path.child(FilePath.nameOf(entry)))) {
                    found++;
                }
            }
        }
        if (found != planned) {
            throw new RefusedForSafety(
                    "'" + directory + "' has " + found + " entries where the restore has put " + planned
                            + ": somebody else is writing there",
                    "empty the directory and run the restore again");
        }
    }

    /** Gives {@code pg_control} its name and removes the markers. After that PostgreSQL can start. */
    void publish() throws IOException {
        Path root = plan.places().root();
        Path control = ManifestSurvey.CONTROL.under(root);
        if (Files.exists(control, LinkOption.NOFOLLOW_LINKS)) {
            throw new RefusedForSafety("'" + control + "' exists although the restore has not created it yet");
        }
        for (LinkedDirectory place : plan.places().outside()) {
            remove(place.directory());
        }
        Files.move(CONTROL_UNTIL_LAST.under(root), control, StandardCopyOption.ATOMIC_MOVE);
        SafeDirectory.sync(FilePath.of("global").under(root));
        remove(root);
    }

    private static void remove(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(RestoreMarker.NAME));
        SafeDirectory.sync(directory);
    }
}
