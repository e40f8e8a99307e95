package io.tidemark.sinks;

import java.util.List;
import reactor.core.Exceptions;

/**
 * Undoes Reactor's joining of failures.
 *
 * <p>If a second failure arrives before an operator has passed on the first one, the operator signals both in one exception of
 * its own. No handler knows that type, so there would be no retry and no other repository, and the failure would count as a bug.
 * Reactor drops a second failure that comes a moment later, so the first one alone is the same answer at any timing.
 */
public final class FirstFailure {
    private FirstFailure() {}

    /** Returns the first of joined failures, and any other failure unchanged. */
    public static Throwable of(Throwable failure) {
        if (!Exceptions.isMultiple(failure)) {
            return failure;
        }
        List<Throwable> joined = Exceptions.unwrapMultipleExcludingTracebacks(failure);
        return joined.isEmpty() ? failure : of(joined.get(0));
    }
}
