package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;

/** Makes the error for a file that could not be written. */
public final class RestoreFailure {
    private RestoreFailure() {}

    /**
     * Returns the error for a file or directory that could not be written, because the disk is full, for example. No file of
     * others was overwritten.
     */
    public static TidemarkException writing(String what, Throwable cause) {
        Throwable reason = cause.getCause() == null ? cause : cause.getCause();
        return new StoreFailed(
                "cannot write '" + what + "': " + reason,
                "the restore is unfinished and its directory cannot be started: fix the cause and run it again",
                cause);
    }
}
