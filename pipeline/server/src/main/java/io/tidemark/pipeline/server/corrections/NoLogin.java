package io.tidemark.pipeline.server.corrections;

import io.tidemark.pipeline.base.failure.Detour;

/** No role that is needed gets into a database. */
public final class NoLogin extends Detour {
    private static final long serialVersionUID = 1;

    public NoLogin(String why) {
        super(why);
    }
}
