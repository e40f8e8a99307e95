package io.tidemark.pipeline.postgres.wal;

import io.tidemark.pipeline.base.failure.NotInThisVersion;

/** The major versions of PostgreSQL that this version of Tidemark knows. No other class names them. */
public final class KnownPostgres {
    public static final int OLDEST = 15;
    public static final int NEWEST = 19;

    /** Text for messages: {@code PostgreSQL 15 to 19}. */
    public static final String RANGE = "PostgreSQL " + OLDEST + " to " + NEWEST;

    private KnownPostgres() {}

    /** Whether a major version is newer than all known versions. */
    public static boolean isNewer(int major) {
        return major > NEWEST;
    }

    /**
     * Refuses a base backup of a newer server. This version does not know which files such a backup must leave out, and what
     * the pages look like.
     *
     * @param server the server or its data directory, for messages
     */
    public static void requireForBackup(String server, int major) {
        if (isNewer(major)) {
            throw new NotInThisVersion(
                    server + " is from PostgreSQL " + major + ", and " + NEWEST
                            + " is the newest that this version of Tidemark backs up",
                    "upgrade Tidemark; the server's WAL is archived meanwhile, and pg_basebackup of PostgreSQL " + major
                            + " can take a backup now");
        }
    }
}
