package io.tidemark.pipeline.engine.operation.scratch;

/** Says what the user can do if a rescue is refused because it would lack rows. */
public interface WayOut {
    /** Returns a hint that leads to a dump of the whole database, at the same target. */
    String wholeDatabase(String database);
}
