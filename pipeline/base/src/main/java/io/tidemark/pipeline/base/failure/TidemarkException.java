package io.tidemark.pipeline.base.failure;

import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The root of all failures that {@code pipeline} reports. Each subclass stands for one way to deal with a failure, see {@link
 * FailureKind}. The message says what was tried, on what, and what came back; it is in lower case and has no full stop. The
 * hint, if there is one, says what the operator can do, and is printed on its own line as {@code HINT: …}. Messages and hints
 * never contain a key, a password or the content of a file.
 *
 * <p>The modules {@code sinks} and {@code crypto} throw exceptions of their own. The code that knows what such an exception
 * means turns it into one of these.
 */
public abstract sealed class TidemarkException extends RuntimeException
        permits UsageError,
                NotInThisVersion,
                IntegrityFailed,
                ForeignObject,
                KeysFailed,
                StoreFailed,
                PostgresFailed,
                RefusedForSafety,
                Busy,
                DeadlinePassed {
    private final transient List<String> details;
    private final @Nullable String hint;
    private transient volatile @Nullable ObjectName object;

    TidemarkException(String message, @Nullable String hint, @Nullable Throwable cause) {
        this(message, List.of(), hint, cause);
    }

    TidemarkException(String message, List<String> details, @Nullable String hint, @Nullable Throwable cause) {
        super(cause == null ? message : SystemWords.in(message, cause), cause);
        this.details = List.copyOf(details);
        this.hint = hint;
    }

    public abstract FailureKind kind();

    /** Returns whether the same call may succeed later although nobody changes anything. */
    public boolean isTransient() {
        return false;
    }

    /** Returns further lines to print, one fault on each, if there are several. */
    public final List<String> details() {
        return details;
    }

    /** Notes which stored object was being read. The stage that finds damage does not know that. */
    public final void blame(ObjectName damaged) {
        object = damaged;
    }

    public final boolean isAbout(ObjectName name) {
        return name.equals(object) || (getCause() instanceof TidemarkException cause && cause.isAbout(name));
    }

    public final Optional<String> hint() {
        return Optional.ofNullable(hint);
    }
}
