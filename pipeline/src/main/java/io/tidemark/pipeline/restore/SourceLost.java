package io.tidemark.pipeline.restore;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.sinks.StoreException;

/**
 * Says that reading from the repository failed, and not writing to the disk. {@code Restore.run} then continues with
 * another repository. Callers of {@code Restore} never see this exception: they get its cause.
 */
public final class SourceLost extends RuntimeException {
    private final RuntimeException why;

    /** @param why one for which {@link #isWhy} holds */
    public SourceLost(Throwable why) {
        super(why.getMessage(), why);
        this.why = (RuntimeException) why;
    }

    /** Returns whether the repository is the reason for an error that came while reading. A bug in Tidemark is not. */
    public static boolean isWhy(Throwable error) {
        return error instanceof StoreException
                || error instanceof TidemarkException
                || error instanceof CryptoException;
    }

    RuntimeException why() {
        return why;
    }
}
