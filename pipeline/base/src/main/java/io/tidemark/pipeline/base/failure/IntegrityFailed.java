package io.tidemark.pipeline.base.failure;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Data is damaged or forged, belongs to another cluster, or contradicts what is already stored. */
public final class IntegrityFailed extends TidemarkException {
    public IntegrityFailed(String message) {
        super(message, null, null);
    }

    public IntegrityFailed(String message, @Nullable Throwable cause) {
        super(message, null, cause);
    }

    public IntegrityFailed(String message, String hint) {
        super(message, hint, null);
    }

    public IntegrityFailed(String message, String hint, @Nullable Throwable cause) {
        super(message, hint, cause);
    }

    /** @param details lines that are printed below the message */
    public IntegrityFailed(String message, List<String> details, String hint) {
        super(message, details, hint, null);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.INTEGRITY;
    }
}
