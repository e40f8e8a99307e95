package io.tidemark.pipeline.restore.scratch;

import io.tidemark.pipeline.failure.Detour;

/**
 * Says why tables, a schema or an undo would lack rows that a dump of the whole database has. The command turns it into a refusal, because
 * only the command knows the options that its hint must repeat.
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
