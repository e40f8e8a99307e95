package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** @param made the parents of a data directory that were missing, the innermost first */
public record ParentDirectories(List<Path> made) {

    /** Makes them, as initdb and pg_basebackup do. */
    public static ParentDirectories of(Path dataDirectory) {
        List<Path> missing = Stream.iterate(
                        dataDirectory.normalize().getParent(),
                        one -> one != null && !Files.isDirectory(one),
                        Path::getParent)
                .toList();
        try {
            if (!missing.isEmpty()) {
                Files.createDirectories(missing.get(0));
            }
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "cannot make the directory '" + missing.get(0) + "': " + SystemWords.of(e),
                    "make it, and give it to the server's user",
                    e);
        }
        return new ParentDirectories(missing);
    }

    /** Leaves nothing behind after a dry run or a refusal. */
    public void removeEmpty() {
        try {
            for (Path directory : made) {
                Files.delete(directory);
            }
        } catch (IOException inUse) {
            // The restore has written into it.
        }
    }
}
