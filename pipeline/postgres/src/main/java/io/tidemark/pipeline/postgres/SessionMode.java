package io.tidemark.pipeline.postgres;

/** What a connection is for. */
public enum SessionMode {
    /** Physical replication: replication commands and {@code SHOW}, but no SQL and no database. */
    REPLICATION,
    /** The same for a stream of WAL. The server ends the session if the client is silent, so that its slot does not stay in use. */
    STREAMING,
    /** A session in a database for Tidemark's own SQL, with {@link SessionSettings#OWN_SQL}. */
    SQL,
    /** A session for SQL that the user has written. What the database and the role have set applies, except for timeouts. */
    USER_SQL
}
