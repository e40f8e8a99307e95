package io.tidemark.pipeline.tools.migration;

import java.util.List;

/** Tells the user what to do about settings of Barman that have no counterpart. */
final class BarmanAdvice {
    /** Settings whose names begin like this need no replacement: Tidemark does the same by itself, or does not need it. */
    private static final List<String> UNNEEDED = List.of(
            "archiver",
            "autogenerate_manifest",
            "backup_",
            "barman_",
            "basebackup",
            "check_timeout",
            "combine_mode",
            "compression",
            "configuration_files_directory",
            "create_slot",
            "custom_",
            "description",
            "errors_directory",
            "forward_config_path",
            "incoming_wals_directory",
            "keepalive_interval",
            "last_backup_",
            "last_wal_maximum_age",
            "local_staging_path",
            "log_",
            "max_incoming_wals_queue",
            "minimum_redundancy",
            "network_compression",
            "parallel_jobs",
            "path_prefix",
            "recovery_staging_path",
            "retention_policy",
            "reuse_backup",
            "slot_name",
            "ssh_command",
            "staging_",
            "streaming_archiver",
            "streaming_backup_name",
            "streaming_wals_directory",
            "wal_",
            "wals_directory",
            "xlogdb_directory");

    private BarmanAdvice() {}

    static void leftOver(ToolSetting setting, TranslationTarget target) {
        String name = setting.name();
        if (name.isEmpty()) {
            target.remark(setting, "is not a setting, and was left out");
        } else if (name.endsWith("_script") && setting.value().contains("barman-cloud-")) {
            target.remark(setting, "copies to a cloud: configure that bucket as a second repository");
        } else if (name.endsWith("_script")) {
            target.remark(
                    setting,
                    "runs a script. Tidemark runs none: call the script from the cron job that runs `tidemark backup`");
        } else if (name.startsWith("primary_")) {
            target.remark(setting, "copies backups from another Barman: configure a second repository instead");
        } else if (name.startsWith("encryption")) {
            target.remark(setting, "applies only to Barman's backups: keep the key as long as you keep them");
        } else if (name.startsWith("snapshot_") || name.matches("(aws|azure|gcp)_.*")) {
            target.remark(setting, "is for disk snapshots, which Tidemark does not use: it reads the server's files");
        } else if (name.equals("tablespace_bandwidth_limit")) {
            target.remark(setting, "limits single tablespaces: backup.max-rate limits the whole backup");
        } else if (name.equals("recovery_options")) {
            target.remark(setting, "is for restores: `tidemark restore --help` has the options");
        } else if (name.equals("worm_mode")) {
            target.remark(
                    setting,
                    "protects backups against changes: in a bucket, Object Lock does that (s3.object-lock.retention)");
        } else if (UNNEEDED.stream().anyMatch(name::startsWith)) {
            target.unneeded(setting);
        } else {
            target.remark(setting, "is not a known setting of Barman, and was left out");
        }
    }
}
