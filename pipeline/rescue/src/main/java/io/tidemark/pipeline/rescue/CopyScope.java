package io.tidemark.pipeline.rescue;

/** How much of a database {@code extract} restores. */
public enum CopyScope {
    /** The catalogs and the files of the tables that are read; all if these do not suffice. */
    TABLES,
    WHOLE_DATABASE
}
