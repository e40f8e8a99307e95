package io.tidemark.pipeline.daemon.metrics;

import java.util.List;

/**
 * All figures that {@code /metrics} shows. Their names follow the conventions of Prometheus. Names and labels must never
 * change, because alerts and dashboards of users depend on them. docs/operate/monitoring.md has the same list.
 */
enum Figure {
    PROCESS_START("process_start_time_seconds", "when the process started, in seconds since 1970"),
    PROCESS_MEMORY("process_resident_memory_bytes", "memory that the process uses"),

    FINDING(
            "tidemark_finding",
            "each finding: 0 in order, 1 warning, 2 failure, -1 skipped",
            "cluster",
            "name",
            "subject"),
    WAL_READABLE("tidemark_wal_readable", "1 if pg_wal could be read the last time, else 0", "cluster"),
    WAL_ARCHIVER(
            "tidemark_wal_archiver_running",
            "1 if the primary has an archiver process, 0 if archive_mode is off; missing on a standby, and if the server's processes cannot be seen",
            "cluster"),
    WAL_WAITING("tidemark_wal_waiting_files", "files in pg_wal that wait to be archived", "cluster"),
    WAL_WAITING_BYTES("tidemark_wal_waiting_bytes", "bytes of the segments among these", "cluster"),
    WAL_OLDEST(
            "tidemark_wal_oldest_waiting_seconds",
            "how long the oldest of these has waited; 0 if none waits",
            "cluster"),
    WAL_WRITTEN("tidemark_wal_written_bytes_total", "WAL that the server has finished, in whole segments", "cluster"),
    WAL_FREE("tidemark_wal_disk_free_bytes", "free space on pg_wal's file system", "cluster"),
    WAL_SIZE("tidemark_wal_disk_size_bytes", "size of pg_wal's file system", "cluster"),
    WAL_LASTS(
            "tidemark_wal_disk_lasts_seconds",
            "how long that space would last if archiving stopped, at the rate of the last ten minutes;"
                    + " missing if nothing is written",
            "cluster"),

    WAL_SLOT(
            "tidemark_wal_slot_retained_bytes",
            "WAL that a replication slot kept in pg_wal at the last checkpoint",
            "cluster",
            "slot"),
    RECEIVING(
            "tidemark_receive_streaming",
            "1 while the service streams WAL, 0 while it cannot; missing without receive.in-daemon, and while all hosts are standbys",
            "cluster"),
    ARCHIVED_FILES("tidemark_archived_files_total", "files that the repository took", "cluster", "repository"),
    ARCHIVED_BYTES(
            "tidemark_archived_bytes_total",
            "bytes of these: as they were in pg_wal, or as stored if an optional repository follows the others",
            "cluster",
            "repository"),
    LAST_SUCCESS(
            "tidemark_archive_last_success_timestamp_seconds",
            "when the repository last took a file, or said that it has it",
            "cluster",
            "repository"),
    ERRORS(
            "tidemark_archive_errors_total",
            "how often the repository did not take a file",
            "cluster",
            "repository",
            "kind"),
    LAST_ERROR(
            "tidemark_archive_last_error_timestamp_seconds",
            "when the repository last did not take a file",
            "cluster",
            "repository"),
    FAILURES("tidemark_archive_failures_total", "how often a file could not be archived", "cluster", "kind"),

    FETCHED("tidemark_fetched_files_total", "files that the server got from its archive", "cluster"),

    SCHEDULE_NEXT("tidemark_schedule_next_timestamp_seconds", "when the next scheduled backup begins", "cluster"),
    SCHEDULE_RUNNING("tidemark_schedule_running", "1 while a scheduled backup runs, else 0", "cluster"),
    SCHEDULE_WAITING(
            "tidemark_schedule_waiting",
            "1 while a scheduled backup is due and another backup of the cluster runs, else 0",
            "cluster"),
    SCHEDULE_TAKEN("tidemark_schedule_backups_total", "scheduled backups that were stored", "cluster"),
    SCHEDULE_FAILURES("tidemark_schedule_failures_total", "how often a scheduled backup failed", "cluster"),
    SCHEDULE_GOOD(
            "tidemark_schedule_success",
            "0 if the last scheduled backup failed, or while it waits for that of another node, else 1",
            "cluster"),

    JOB_NEXT(
            "tidemark_job_next_timestamp_seconds",
            "when the next scheduled run of a command other than backup begins",
            "cluster",
            "command"),
    JOB_EXPECTED(
            "tidemark_job_expected_since_timestamp_seconds",
            "the job's second to last scheduled time: a run should have ended since then",
            "cluster",
            "command"),
    JOB_RUNNING("tidemark_job_running", "1 while the job runs, else 0", "cluster", "command"),
    JOB_RUNS("tidemark_job_runs_total", "runs of the job that ended with a result, good or bad", "cluster", "command"),
    JOB_FAILURES("tidemark_job_failures_total", "how often the job failed without a result", "cluster", "command"),
    JOB_GOOD(
            "tidemark_job_success",
            "1 if the last run of the job was good, or there was none yet, else 0",
            "cluster",
            "command"),
    BACKUPS("tidemark_backups", "backups from which a restore to the newest moment can begin", "cluster", "repository"),
    LAST_BACKUP("tidemark_backup_last_timestamp_seconds", "when the newest of these ended", "cluster", "repository"),
    BACKUP_MAX_AGE(
            "tidemark_backup_max_age_seconds",
            "how old the newest of these may be: the cluster's backup.max-age, or what the schedule says",
            "cluster"),
    RECOVERABLE_FROM(
            "tidemark_recoverable_from_timestamp_seconds",
            "the earliest moment that can be restored, without a gap up to the latest",
            "cluster",
            "repository"),
    RECOVERABLE_UNTIL(
            "tidemark_recoverable_until_timestamp_seconds",
            "the end of the recovery window: its last commit, restore point or backup",
            "cluster",
            "repository"),
    ARCHIVED_UNTIL(
            "tidemark_wal_complete_until_timestamp_seconds",
            "when the last WAL segment of the recovery window ended",
            "cluster",
            "repository"),
    IN_DOUBT(
            "tidemark_production_uncertain",
            "1 if a restore would ask which system or timeline is production",
            "cluster",
            "repository"),
    GAPS(
            "tidemark_wal_gaps",
            "how often WAL is missing after the latest moment, although newer WAL is stored",
            "cluster",
            "repository"),
    DAMAGED(
            "tidemark_damaged_objects",
            "objects that kept backups or their WAL need, and that were found corrupt or missing",
            "cluster",
            "repository"),
    BEHIND(
            "tidemark_repository_behind_segments",
            "how many segments another repository of the cluster is ahead",
            "cluster",
            "repository"),
    REHEARSAL_GOOD(
            "tidemark_rehearsal_success",
            "1 if the last rehearsal from the repository has passed, else 0; missing if there was none",
            "cluster",
            "repository"),
    REHEARSAL_LAST("tidemark_rehearsal_last_timestamp_seconds", "when that rehearsal ended", "cluster", "repository"),
    REHEARSAL_PASSED(
            "tidemark_rehearsal_last_success_timestamp_seconds",
            "when the last successful rehearsal ended",
            "cluster",
            "repository"),
    REHEARSAL_RTO(
            "tidemark_rehearsal_rto_seconds",
            "how long that one took until the copy accepted writes",
            "cluster",
            "repository"),
    REHEARSAL_RPO(
            "tidemark_rehearsal_rpo_seconds",
            "how old its newest commit was; missing if it had a target other than the end of the WAL",
            "cluster",
            "repository"),
    REPOSITORY_FREE(
            "tidemark_repository_free_bytes",
            "free space on the file system of a repository in a directory or on an SFTP server",
            "cluster",
            "repository"),
    SURVEY_SUCCESS(
            "tidemark_survey_success",
            "1 if the repository could be read the last time, else 0: then the metrics about backups are old",
            "cluster",
            "repository"),
    SURVEY_TIME("tidemark_survey_last_timestamp_seconds", "when the repository was last read", "cluster", "repository"),

    EXPIRY(
            "tidemark_expiry_timestamp_seconds",
            "when something expires without which archiving or restoring ends",
            "what",
            "name");

    private final String title;
    private final String help;

    /** Separated by blanks. A List would not be certainly immutable, as the build demands of enums. */
    private final String labels;

    Figure(String title, String help, String... labels) {
        this.title = title;
        this.help = help;
        this.labels = String.join(" ", labels);
    }

    /** Returns the name, such as {@code tidemark_archived_files_total}. */
    String title() {
        return title;
    }

    String help() {
        return help;
    }

    List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(" "));
    }

    /** Returns whether the figure only grows while the process runs. */
    boolean isCounter() {
        return title.endsWith("_total");
    }
}
