package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/** The command, the setting or the kind of cluster is planned, but this version does not support it yet. */
public final class NotInThisVersion extends TidemarkException {
    public NotInThisVersion(String message) {
        super(message, null, null);
    }

    public NotInThisVersion(String message, String hint) {
        super(message, hint, null);
    }

    public NotInThisVersion(String message, String hint, @Nullable Throwable cause) {
        super(message, hint, cause);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.NOT_IN_THIS_VERSION;
    }
}
