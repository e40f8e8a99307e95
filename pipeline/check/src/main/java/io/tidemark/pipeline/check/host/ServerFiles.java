package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds settings in a server's configuration files that PostgreSQL 15 or newer does not know. Old guides, habits and upgrades
 * leave them there. The running server does not report them, but its next start fails.
 */
final class ServerFiles {
    private static final String NO_START = ", so the server will not start again";

    /** Settings that do not exist, with what to use instead. */
    private static final Map<String, String> UNKNOWN = Map.of(
            "lock_memory", "PostgreSQL never had it; use huge_pages",
            "standby_mode", "it is a file now: standby.signal",
            "trigger_file", "it is pg_ctl promote, or SELECT pg_catalog.pg_promote()",
            "wal_keep_segments", "it is wal_keep_size",
            "checkpoint_segments", "it is max_wal_size",
            "stats_temp_directory", "statistics are kept in shared memory now",
            "operator_precedence_warning", "PostgreSQL 14 removed it",
            "vacuum_cleanup_index_scale_factor", "PostgreSQL 14 removed it");
    /** Settings that were removed, with the major version that removed them. */
    private static final Map<String, Integer> GONE = Map.of(
            "promote_trigger_file", 16,
            "vacuum_defer_cleanup_age", 16,
            "force_parallel_mode", 16,
            "old_snapshot_threshold", 17,
            "db_user_namespace", 17,
            "trace_recovery_messages", 17);

    private ServerFiles() {}

    /** @param majorVersion of the server; 0 if it is not known */
    static List<Finding> judged(String probe, ServerConfiguration configuration, int majorVersion) {
        List<Finding> findings = new ArrayList<>();
        for (ServerConfiguration.Fault fault : configuration.faults()) {
            findings.add(Finding.failed(
                    probe, FailureKind.USAGE, fault.where() + ": " + fault.what() + NO_START, fault.hint()));
        }
        for (ServerConfiguration.Entry entry : configuration.entries()) {
            String meant = UNKNOWN.get(entry.name());
            Integer gone = GONE.get(entry.name());
            if (gone != null && majorVersion >= gone) {
                meant = "PostgreSQL " + gone + " removed it";
            }
            if (meant != null) {
                findings.add(Finding.failed(
                        probe,
                        FailureKind.USAGE,
                        entry.where() + ": no such setting: " + entry.name() + NO_START,
                        "remove the line; " + meant));
            }
        }
        return findings;
    }
}
