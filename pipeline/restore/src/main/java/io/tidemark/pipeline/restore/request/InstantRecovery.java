package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code restore --instant}: the server starts before its large files have their pages.
 *
 * @param id of the filling, and of its claim on the backup
 * @param aboveBytes relation files above this size are filled later
 * @param program {@code tidemark-fs}; it may be missing
 * @param repositories the only ones that the filling may ask; empty for all
 */
public record InstantRecovery(
        String id, FillingRecord.Mode mode, long aboveBytes, Path program, List<String> repositories) {
    /** Returns whether a file of the backup is filled later. Tablespaces are not: PostgreSQL makes their links anew, and removes their directories. */
    public boolean defers(StoredFile file, int blockSize) {
        return file.size() > aboveBytes
                && file.size() % blockSize == 0
                && file.relation() != null
                && file.path().isBelow(FillingDirectory.BASE);
    }
}
