package io.tidemark.pipeline.tools.migration;

/** The program to which a setting belongs. */
enum Tool {
    PGBACKREST,
    WAL_G,
    BARMAN,
    /** Lines for the shell that call a {@code barman-cloud-…} program. */
    BARMAN_CLOUD,
    POSTGRESQL,
    PATRONI
}
