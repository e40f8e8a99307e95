package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * What the restored directories have although it is not from the backup. The restore does not remove it, and leaves out what the
 * backup has under the same names.
 *
 * @param staying what stays as it is, with everything below it
 * @param links the links that the restore makes, with their targets
 * @param wal the files of {@link io.tidemark.pipeline.restore.unarchived.KeptWal}
 */
public record KeptFiles(Set<FilePath> staying, Map<FilePath, Path> links, Set<FilePath> wal) {
    public boolean isEmpty() {
        return staying.isEmpty() && links.isEmpty() && wal.isEmpty();
    }

    /** Returns whether the path itself is kept. */
    public boolean has(FilePath path) {
        return staying.contains(path) || links.containsKey(path) || wal.contains(path);
    }

    /** Returns whether the path, or a directory above it, is kept. */
    public boolean covers(FilePath path) {
        return !isEmpty() && (has(path) || (!path.isAtTop() && covers(RestoredPaths.directoryOf(path))));
    }
}
