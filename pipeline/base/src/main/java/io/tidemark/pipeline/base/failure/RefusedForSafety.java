package io.tidemark.pipeline.base.failure;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The request would destroy data or make an unusable copy. It was refused, and nothing was changed. */
public final class RefusedForSafety extends TidemarkException {
    public RefusedForSafety(String message) {
        super(message, null, null);
    }

    public RefusedForSafety(String message, @Nullable Throwable cause) {
        super(message, null, cause);
    }

    public RefusedForSafety(String message, String hint) {
        super(message, hint, null);
    }

    public RefusedForSafety(String message, String hint, @Nullable Throwable cause) {
        super(message, hint, cause);
    }

    /** @param details further lines to print, one fact on each */
    public RefusedForSafety(String message, List<String> details, String hint) {
        super(message, details, hint, null);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.REFUSED;
    }
}
