package io.tidemark.pipeline.rescue;

/** Says what the user can do if a rescue is refused because it would lack rows. */
public interface RefusalHints {
    /** Returns a hint that leads to a dump of the whole database, at the same target. */
    String wholeDatabase(String database);
}
