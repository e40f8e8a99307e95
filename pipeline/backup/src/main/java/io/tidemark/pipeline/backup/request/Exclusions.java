package io.tidemark.pipeline.backup.request;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The paths of the setting {@code backup.exclude}. A backup lacks such a file, and has such a directory without its content. */
public record Exclusions(List<FilePath> paths) {
    public static final Exclusions NONE = new Exclusions(List.of());

    public static Exclusions of(List<String> relativePaths) {
        return new Exclusions(relativePaths.stream().map(FilePath::of).toList());
    }

    /** Whether the path is excluded, or is in a directory that is. */
    public boolean cover(FilePath path) {
        for (FilePath excluded : paths) {
            if (path.equals(excluded) || path.isBelow(excluded)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the path is in an excluded directory, at any depth. */
    public boolean coverParentOf(FilePath path) {
        return paths.stream().anyMatch(path::isBelow);
    }

    /**
     * Fails if a restored server would miss one of some files or directories. Blocks.
     *
     * @param dataDirectory as the server names it; null if that is not known, so that only relative paths count
     * @param needed what each path is, such as "a tablespace". A path may be relative to the data directory
     */
    public void requireKept(@Nullable Path dataDirectory, Map<Path, String> needed) {
        if (paths.isEmpty()) {
            return;
        }
        Path root = requireNonNullElse(dataDirectory, Path.of("/proc/unknown-data-directory"));
        new TreeMap<>(needed).forEach((path, what) -> {
            Path place = root.resolve(path).normalize();
            requireKept(root.normalize(), place, what);
            requireKept(real(root), real(place), what);
        });
    }

    private void requireKept(Path root, Path place, String what) {
        if (!place.startsWith(root) || place.equals(root)) {
            return;
        }
        FilePath needed = FilePath.relativeTo(root, place);
        for (FilePath excluded : paths) {
            if (needed.equals(excluded) || needed.isBelow(excluded) || excluded.isBelow(needed)) {
                throw new RefusedForSafety(
                        "backup.exclude names " + excluded + ", but a restored server needs " + needed + ", which is "
                                + what,
                        "take " + excluded
                                + " out of the setting, or move what the server needs. `tidemark config show` has the list");
            }
        }
    }

    /** The files of a server on another host are not here. */
    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException notHere) {
            return path.normalize();
        }
    }
}
