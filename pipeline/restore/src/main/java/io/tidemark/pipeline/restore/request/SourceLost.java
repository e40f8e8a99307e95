package io.tidemark.pipeline.restore.request;

import io.tidemark.pipeline.base.failure.Detour;

/**
 * Says that reading from the repository failed, and not writing to the disk. {@code Restore.run} then continues with
 * another repository. Callers of {@code Restore} never see this exception: they get its cause.
 */
public final class SourceLost extends Detour {
    private final RuntimeException why;

    /** @param why one for which {@code Unreadable.isFromRepository} holds */
    public SourceLost(Throwable why) {
        super(why.getMessage(), why);
        this.why = (RuntimeException) why;
    }

    public RuntimeException why() {
        return why;
    }
}
