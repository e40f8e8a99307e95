package io.tidemark.pipeline.restore.holes;

import io.tidemark.pipeline.base.failure.Detour;

/** Says why a copy with {@link Holes} cannot give the rows. Users never see this exception: the command then restores a copy without holes. */
public final class WholeDatabaseNeeded extends Detour {
    public WholeDatabaseNeeded(String why) {
        super(why);
    }

    public WholeDatabaseNeeded(String what, Throwable cause) {
        super(what + ": " + cause.getMessage(), cause);
    }
}
