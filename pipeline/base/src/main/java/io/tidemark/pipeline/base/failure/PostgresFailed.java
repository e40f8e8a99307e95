package io.tidemark.pipeline.base.failure;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** PostgreSQL cannot be reached, refuses the request, has an unsupported version, or lacks a privilege. */
public final class PostgresFailed extends TidemarkException {
    private final @Nullable String sqlState;

    public PostgresFailed(String message) {
        this(message, null, null, List.of(), null);
    }

    public PostgresFailed(String message, @Nullable Throwable cause) {
        this(message, null, null, List.of(), cause);
    }

    public PostgresFailed(String message, String hint) {
        this(message, hint, null, List.of(), null);
    }

    public PostgresFailed(String message, String hint, @Nullable Throwable cause) {
        this(message, hint, null, List.of(), cause);
    }

    /**
     * @param sqlState the five characters of the server's error code; null if the error does not come from the server
     * @param details one line for each host, if several were tried
     */
    public PostgresFailed(
            String message,
            @Nullable String hint,
            @Nullable String sqlState,
            List<String> details,
            @Nullable Throwable cause) {
        super(message, details, hint, cause);
        this.sqlState = sqlState;
    }

    /** Returns the server's error code, for example {@code 42501}. Empty if the error does not come from the server. */
    public Optional<String> sqlState() {
        return Optional.ofNullable(sqlState);
    }

    @Override
    public FailureKind kind() {
        return FailureKind.POSTGRES;
    }

    @Override
    public boolean isTransient() {
        return true;
    }
}
