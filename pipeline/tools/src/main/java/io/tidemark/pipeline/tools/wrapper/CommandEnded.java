package io.tidemark.pipeline.tools.wrapper;

import io.tidemark.pipeline.base.failure.Detour;

/** The inner command has failed by itself. The wrapper ends with the same exit code. */
public final class CommandEnded extends Detour {
    private static final long serialVersionUID = 1L;

    private final int status;

    CommandEnded(int status) {
        super("the command ended with " + status);
        this.status = status;
    }

    /** Returns the exit code, 1 to 125. */
    public int status() {
        return status;
    }
}
