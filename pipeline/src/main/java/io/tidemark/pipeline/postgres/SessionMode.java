package io.tidemark.pipeline.postgres;

/** What a connection is for. */
public enum SessionMode {
    /** Physical replication: replication commands and {@code SHOW}, but no SQL and no database. */
    REPLICATION,
    /** The same for a stream of WAL. The server ends the session if the client is silent, so that its slot does not stay in use. */
    STREAMING,
    /** An ordinary session in a database. */
    SQL
}
