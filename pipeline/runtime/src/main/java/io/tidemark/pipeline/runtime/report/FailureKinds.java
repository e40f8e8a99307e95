package io.tidemark.pipeline.runtime.report;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.MalformedKey;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Sorts the failures of all modules by what a person or a program has to do about them. */
public final class FailureKinds {
    private FailureKinds() {}

    /** Empty for an exception that Tidemark does not know, which is a bug. */
    public static Optional<FailureKind> of(Throwable failure) {
        if (failure instanceof TidemarkException ours) {
            return Optional.of(ours.kind());
        }
        if (failure instanceof StoreException store) {
            return Optional.of(
                    switch (store.kind()) {
                        case INTEGRITY -> FailureKind.INTEGRITY;
                        case MISSING, REFUSED, UNAVAILABLE, FULL, UNSUITABLE, INVALID_NAME -> FailureKind.STORE;
                    });
        }
        if (failure instanceof KeyMismatch || failure instanceof MalformedKey) {
            return Optional.of(FailureKind.KEYS);
        }
        if (failure instanceof CryptoException) {
            return Optional.of(FailureKind.INTEGRITY);
        }
        // A disk or a file could not be used, and no code closer to it has explained why.
        return failure instanceof IOException || failure instanceof UncheckedIOException
                ? Optional.of(FailureKind.STORE)
                : Optional.empty();
    }
}
