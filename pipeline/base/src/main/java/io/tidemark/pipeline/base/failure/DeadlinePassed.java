package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/** The command did not finish before its deadline, or it was interrupted. */
public final class DeadlinePassed extends TidemarkException {
    public DeadlinePassed(String message) {
        super(message, null, null);
    }

    public DeadlinePassed(String message, @Nullable Throwable cause) {
        super(message, null, cause);
    }

    public DeadlinePassed(String message, String hint) {
        super(message, hint, null);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.DEADLINE;
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
