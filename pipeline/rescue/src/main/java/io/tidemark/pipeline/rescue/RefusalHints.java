package io.tidemark.pipeline.rescue;

import io.tidemark.pipeline.rescue.undo.Migration;
import java.util.List;

/** Says what the user can do if a rescue is refused because it would lack rows. */
public interface RefusalHints {
    /** Returns a hint that leads to a dump of the whole database, at the same target. */
    String wholeDatabase(String database);

    /** Returns the commands that reverse a transaction with DDL, in their order, with a line before each that says what it does. */
    List<String> wayBack(Migration migration);
}
