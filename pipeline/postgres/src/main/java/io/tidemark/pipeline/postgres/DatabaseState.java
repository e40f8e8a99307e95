package io.tidemark.pipeline.postgres;

import java.util.Locale;

/**
 * {@code DBState} in pg_control; the constants have the order of its numbers. Source: PostgreSQL 17,
 * src/include/catalog/pg_control.h.
 */
public enum DatabaseState {
    STARTING_UP,
    SHUT_DOWN,
    SHUT_DOWN_IN_RECOVERY,
    SHUTTING_DOWN,
    IN_CRASH_RECOVERY,
    IN_ARCHIVE_RECOVERY,
    IN_PRODUCTION;

    /** Whether the server was shut down cleanly. */
    public boolean isShutDown() {
        return this == SHUT_DOWN || this == SHUT_DOWN_IN_RECOVERY;
    }

    /** Whether the server replays WAL as a standby or after a restore, or has done so until it was shut down. */
    public boolean isInArchiveRecovery() {
        return this == IN_ARCHIVE_RECOVERY || this == SHUT_DOWN_IN_RECOVERY;
    }

    /** Returns the text that pg_controldata prints. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
