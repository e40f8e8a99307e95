package io.tidemark.pipeline.repository.catalog.recovery;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.RefusedForSafety;

/**
 * Says that the user must choose a branch of the WAL. This ends the planning for all repositories: another repository may
 * simply not have the second branch, and must not decide for that reason.
 */
public final class BranchUndecided extends Detour {
    private static final long serialVersionUID = 1L;
    private final transient RefusedForSafety refusal;

    public BranchUndecided(RefusedForSafety refusal) {
        super(refusal.getMessage(), refusal);
        this.refusal = refusal;
    }

    /** The error that the user gets, with the branches to choose from. */
    public RefusedForSafety refusal() {
        return refusal;
    }
}
