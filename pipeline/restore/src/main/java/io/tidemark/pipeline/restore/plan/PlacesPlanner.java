package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides where tablespaces and a {@code pg_wal} outside of the data directory go: to their old directories, or where the user
 * has mapped them to. They must not lie in the data directory or in each other. Looks at the disk and changes nothing. Blocks.
 */
final class PlacesPlanner {

    private static final FileMode PRIVATE = new FileMode(0700);

    private final Path root;
    private final Map<Path, Path> unused;
    private final @Nullable Path others;
    private final List<LinkedDirectory> places = new ArrayList<>();

    private PlacesPlanner(Path root, Map<Path, Path> locations) {
        this.root = root;
        this.unused = new HashMap<>(locations);
        this.others = unused.remove(Destination.ALL_OTHERS);
    }

    /**
     * @param root the data directory, with all links resolved
     * @param present the directory that {@code pg_wal} of the existing cluster links to; null if there is no such link
     */
    static Places plan(Path root, ManifestSurvey survey, Map<Path, Path> locations, @Nullable Path present) {
        PlacesPlanner planner = new PlacesPlanner(root, locations);
        for (ManifestLine.StoredLink link : survey.links().values()) {
            planner.add(link, survey, present);
        }
        if (!survey.links().containsKey(RestoredPaths.WAL)) {
            planner.addWal(present);
        }
        planner.requireUsed();
        return new Places(root, planner.places);
    }

    private void add(ManifestLine.StoredLink link, ManifestSurvey survey, @Nullable Path present) {
        Path origin = link.isWal() && present != null ? present : link.target().toPath();
        FileMode mode = PRIVATE;
        for (ManifestLine.Tablespace tablespace : survey.tablespaces()) {
            if (tablespace.link().equals(link.path())) {
                origin = tablespace.location().toPath();
                mode = tablespace.mode();
            }
        }
        Path byName = link.path().equals(RestoredPaths.WAL) ? unused.remove(Destination.WAL) : null;
        Path mapped = byName == null ? unused.remove(origin) : byName;
        Path wanted = mapped != null
                ? mapped
                : others == null ? origin : others.resolve(link.path().name());
        requireApart(link.path(), wanted.normalize());
        Path directory = resolved(link.path(), wanted);
        requireApart(link.path(), directory);
        places.add(new LinkedDirectory(link.path(), origin, directory, mode));
    }

    private void addWal(@Nullable Path present) {
        Path byPlace = present == null ? null : unused.remove(present);
        Path named = unused.remove(Destination.WAL);
        Path wanted = named != null ? named : byPlace != null ? byPlace : present;
        if (wanted != null) {
            requireApart(RestoredPaths.WAL, wanted.normalize());
            Path directory = resolved(RestoredPaths.WAL, wanted);
            requireApart(RestoredPaths.WAL, directory);
            places.add(
                    new LinkedDirectory(RestoredPaths.WAL, present == null ? directory : present, directory, PRIVATE));
        }
    }

    /** Returns the real path of a directory. It need not exist, but its parent must. */
    static Path resolved(FilePath what, Path wanted) {
        try {
            if (Files.exists(wanted)) {
                return wanted.toRealPath();
            }
            Path parent = wanted.getParent();
            if (parent == null || !Files.isDirectory(parent)) {
                throw new RefusedForSafety(
                        "'" + what + "' goes to '" + wanted + "', whose parent is not a directory",
                        "make it (is its file system mounted?), or give it a location: --tablespace-map " + wanted
                                + "=DIR");
            }
            return parent.toRealPath().resolve(wanted.getFileName());
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "'" + what + "' goes to '" + wanted + "', which cannot be resolved: " + e.getMessage(), e);
        }
    }

    private void requireApart(FilePath link, Path directory) {
        if (overlap(directory, root)) {
            throw new RefusedForSafety(
                    "'" + link + "' would go to '" + directory + "', which is not outside the data directory '" + root
                            + "'",
                    "give it a location: --tablespace-map " + directory + "=DIR");
        }
        for (LinkedDirectory other : places) {
            if (overlap(directory, other.directory())) {
                throw new RefusedForSafety(
                        "'" + link + "' and '" + other.link() + "' would both go to '" + directory + "'");
            }
        }
    }

    private static boolean overlap(Path one, Path other) {
        return one.startsWith(other) || other.startsWith(one);
    }

    private void requireUsed() {
        if (!unused.isEmpty()) {
            Path first = unused.keySet().iterator().next();
            throw new UsageError(
                    "--tablespace-map names '" + first + "', where the backup has no tablespace",
                    (places.isEmpty()
                                    ? ""
                                    : "it has: "
                                            + String.join(
                                                    ", ",
                                                    places.stream()
                                                            .map(place -> place.origin()
                                                                    .toString())
                                                            .toList())
                                            + "; ")
                            + "pg_wal is mapped by its name: --tablespace-map pg_wal=DIR");
        }
    }
}
