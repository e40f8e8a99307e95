package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.file.Path;

/**
 * A directory outside of the data directory, to which a link in the data directory leads.
 *
 * @param link the path of the link: {@code pg_tblspc/16400} or {@code pg_wal}
 * @param origin the directory that it led to on the origin
 * @param directory the directory that it will lead to: absolute, with all links resolved
 * @param mode the mode of this directory
 */
public record LinkedDirectory(FilePath link, Path origin, Path directory, FileMode mode) {
    public boolean isWal() {
        return link.equals(RestoredPaths.WAL);
    }
}
