package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.base.failure.Detour;

/** The data of an unchanged file cannot be read from the earlier backup that has it. The backup starts again as a full one. */
public final class EarlierLost extends Detour {
    private static final long serialVersionUID = 1L;

    public EarlierLost(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
