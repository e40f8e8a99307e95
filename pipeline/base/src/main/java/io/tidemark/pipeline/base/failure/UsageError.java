package io.tidemark.pipeline.base.failure;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The command line or the configuration has a mistake that the user must correct. */
public final class UsageError extends TidemarkException {
    public UsageError(String message) {
        super(message, null, null);
    }

    public UsageError(String message, @Nullable Throwable cause) {
        super(message, null, cause);
    }

    public UsageError(String message, String hint) {
        super(message, hint, null);
    }

    public UsageError(String message, String hint, @Nullable Throwable cause) {
        super(message, hint, cause);
    }

    public UsageError(String message, List<String> details) {
        super(message, details, null, null);
    }

    public UsageError(String message, List<String> details, String hint) {
        super(message, details, hint, null);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.USAGE;
    }
}
