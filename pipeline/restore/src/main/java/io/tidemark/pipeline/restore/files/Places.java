package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directories that the files of a backup go to: the data directory, and those that its links lead to. Everything that
 * writes files asks here for the real directory, so nothing is written through a link. The links themselves are made last.
 *
 * @param root the data directory: absolute, with all links resolved
 */
public record Places(Path root, List<LinkedDirectory> outside) {
    public Places {
        outside = List.copyOf(outside);
    }

    /** A path, and the directory on the disk that it begins at. */
    public record Spot(Path base, FilePath path) {}

    public Spot spot(FilePath path) {
        for (LinkedDirectory place : outside) {
            if (path.isBelow(place.link())) {
                return new Spot(place.directory(), RestoredPaths.below(place.link(), path));
            }
        }
        return new Spot(root, path);
    }

    public Optional<LinkedDirectory> at(FilePath link) {
        return outside.stream().filter(place -> place.link().equals(link)).findFirst();
    }

    /** Returns the directory that the restored cluster's WAL goes to. */
    public Path wal() {
        return at(RestoredPaths.WAL).map(LinkedDirectory::directory).orElse(RestoredPaths.WAL.under(root));
    }
}
