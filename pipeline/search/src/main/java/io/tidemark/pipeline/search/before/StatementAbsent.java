package io.tidemark.pipeline.search.before;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.RefusedForSafety;

/**
 * Says that the search has not found the statement, so that the caller may look elsewhere. Every other refusal of a search is a doubt,
 * which an older statement from elsewhere must not settle.
 */
public final class StatementAbsent extends Detour {
    private static final long serialVersionUID = 1L;

    private final transient RefusedForSafety refusal;

    StatementAbsent(RefusedForSafety refusal) {
        super(refusal.getMessage(), refusal);
        this.refusal = refusal;
    }

    /** Returns the error that the user gets if the statement is nowhere else either. */
    public RefusedForSafety refusal() {
        return refusal;
    }
}
