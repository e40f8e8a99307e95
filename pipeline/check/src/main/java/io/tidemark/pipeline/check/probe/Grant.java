package io.tidemark.pipeline.check.probe;

/** What the role with which Tidemark connects may do. */
public enum Grant {
    SUPERUSER,
    /** The attribute REPLICATION, for base backups and {@code IDENTIFY_SYSTEM}. */
    REPLICATION,
    /** {@code pg_read_all_settings}: sees settings that name files. */
    READ_SETTINGS,
    /** {@code pg_read_all_stats}: sees other sessions, including walsenders. */
    READ_STATISTICS,
    SWITCH_WAL,
    CREATE_RESTORE_POINT
}
