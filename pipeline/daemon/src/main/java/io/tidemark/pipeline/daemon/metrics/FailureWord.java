package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.MalformedKey;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.sinks.StoreException;
import org.jspecify.annotations.Nullable;

/** The names for kinds of failures, as they appear in the label {@code kind}. */
public final class FailureWord {
    static final String DEADLINE = EnumWord.of(FailureKind.DEADLINE);

    /** An optional repository was not used for a while, because it had failed. */
    static final String SKIPPED = "skipped";

    private static final String BUG = "bug";

    private FailureWord() {}

    public static String of(@Nullable Throwable failure) {
        if (failure instanceof TidemarkException ours) {
            return EnumWord.of(ours.kind());
        }
        if (failure instanceof StoreException store) {
            return EnumWord.of(
                    store.kind() == StoreException.Kind.INTEGRITY ? FailureKind.INTEGRITY : FailureKind.STORE);
        }
        if (failure instanceof KeyMismatch || failure instanceof MalformedKey) {
            return EnumWord.of(FailureKind.KEYS);
        }
        return failure instanceof CryptoException ? EnumWord.of(FailureKind.INTEGRITY) : BUG;
    }

    /** Returns a failure of the kind that a word names, for one that has happened in another process. */
    public static RuntimeException failure(String word, String message) {
        for (FailureKind kind : FailureKind.values()) {
            if (EnumWord.of(kind).equals(word)) {
                return failure(kind, message);
            }
        }
        return new IllegalStateException(message);
    }

    private static TidemarkException failure(FailureKind kind, String message) {
        return switch (kind) {
            case USAGE -> new UsageError(message);
            case NOT_IN_THIS_VERSION -> new NotInThisVersion(message);
            case INTEGRITY -> new IntegrityFailed(message);
            case KEYS -> new KeysFailed(message);
            case STORE -> new StoreFailed(message);
            case POSTGRES -> new PostgresFailed(message);
            case REFUSED -> new RefusedForSafety(message);
            case BUSY -> new Busy(message);
            case DEADLINE -> new DeadlinePassed(message);
        };
    }
}
