package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Turns errors of the file system into failures of the backup. */
public final class SourceFailure {
    private SourceFailure() {}

    /** For errors while the data directory is read. */
    public static TidemarkException ofSource(IOException e) {
        String file = e instanceof FileSystemException failed && failed.getFile() != null
                ? failed.getFile()
                : "a file of the data directory";
        if (e instanceof AccessDeniedException) {
            return new UsageError(
                    "no permission to read " + file, "run the backup as the owner of the data directory", e);
        }
        if (e instanceof NoSuchFileException) {
            return new RefusedForSafety(file + " vanished while it was read: the directory is not stopped", e);
        }
        return new IntegrityFailed("reading " + file + " failed: " + e.getMessage(), e);
    }
}
