package io.tidemark.pipeline.restore.holes;

import io.tidemark.pipeline.base.failure.Detour;

/**
 * Says why tables, a schema or an undo would lack rows that a dump of the whole database has. Unlike after {@link WholeDatabaseNeeded}, a
 * copy without holes does not help. So the operation refuses, with a hint that repeats the user's options.
 */
public final class RowsOutOfReach extends Detour {
    private static final long serialVersionUID = 1L;

    private final String database;

    public RowsOutOfReach(String database, String why) {
        super(why);
        this.database = database;
    }

    public String database() {
        return database;
    }
}
