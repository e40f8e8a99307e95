package io.tidemark.pipeline.tools.migration;

import java.util.List;
import java.util.Map;

/** Tells the user what to do about settings of pgBackRest that have no counterpart. */
final class PgBackRestAdvice {
    private static final String HOSTS =
            "is for pgBackRest on several hosts: Tidemark runs on each server and needs no other host";
    private static final String ANOTHER_SERVER =
            "is another server of the cluster: give it its own configuration, with the same cluster and repositories";

    private static final String RESTORE = "is for restores: `tidemark restore --help` has the options";

    /** Advice by the beginning of the setting's name, without its number. The longest matching entry counts. */
    private static final Map<String, String> ADVICE = Map.ofEntries(
            Map.entry(
                    "archive-push-queue-max",
                    "lets pgBackRest drop WAL, after which no later moment can be restored: Tidemark never does that, and `tidemark check`"
                            + " warns while there is still space"),
            Map.entry("repo-cipher-pass", "applies only to pgBackRest's backups: keep it as long as you keep them"),
            Map.entry(
                    "repo-storage-verify-tls",
                    "can switch off the check of the store's certificate, but Tidemark always checks it: name the authority's certificate"
                            + " in repository.<name>.s3.trust (or azure.trust, gcs.trust)"),
            Map.entry(
                    "repo-s3-token",
                    "belongs to an access key that expires soon: use a profile (s3.profile) or the host's role instead"),
            Map.entry("repo-s3-sse-customer-key", "is not needed: Tidemark encrypts the data before it sends them"),
            Map.entry("repo-s3-role", "is found by the AWS SDK itself"),
            Map.entry("repo-host", HOSTS),
            Map.entry("pg-host", HOSTS),
            Map.entry("tls-server", HOSTS),
            Map.entry("pg", ANOTHER_SERVER),
            Map.entry("db-include", RESTORE),
            Map.entry("db-exclude", RESTORE),
            Map.entry("link-", RESTORE),
            Map.entry("tablespace-map", RESTORE),
            Map.entry("recovery-option", RESTORE),
            Map.entry("archive-mode", RESTORE));

    /** Settings whose names begin like this need no replacement: Tidemark does the same by itself, or does not need it. */
    private static final List<String> UNNEEDED = List.of(
            "allow-root",
            "annotation",
            "archive-",
            "beta",
            "buffer-size",
            "checksum-page",
            "cmd",
            "compress",
            "config",
            "db-timeout",
            "delta",
            "expire-auto",
            "io-timeout",
            "job-retry",
            "lock-path",
            "log-",
            "manifest-save",
            "neutral-umask",
            "online",
            "page-header-check",
            "pg-local",
            "pg-version-force",
            "priority",
            "process-max",
            "protocol-timeout",
            "repo-azure",
            "repo-block",
            "repo-bundle",
            "repo-cipher-type",
            "repo-gcs",
            "repo-hardlink",
            "repo-local",
            "repo-retention",
            "repo-s3",
            "repo-storage",
            "repo-symlink",
            "resume",
            "sck-",
            "spool-path",
            "start-fast",
            "stop-auto",
            "tcp-",
            "tls-cipher");

    private PgBackRestAdvice() {}

    static void leftOver(ToolSetting setting, TranslationTarget target) {
        String name = setting.name().replaceFirst("^(repo|pg)[0-9]+-", "$1-");
        if (name.isEmpty()) {
            target.remark(setting, "is not a setting, and was left out");
            return;
        }
        String advice = null;
        for (int end = name.length(); end > 1 && advice == null; end--) {
            advice = ADVICE.get(name.substring(0, end));
        }
        boolean off = name.equals("repo-storage-verify-tls") && setting.isYes();
        boolean other = setting.name().startsWith("pg1-") && ANOTHER_SERVER.equals(advice);
        boolean unneeded = off || other || UNNEEDED.stream().anyMatch(name::startsWith);
        if (advice != null && !off && !other) {
            target.remark(setting, advice.replace("<name>", setting.name().replaceFirst("-.*", "")));
        } else if (unneeded) {
            target.unneeded(setting);
        } else {
            target.remark(setting, "is not a known setting of pgBackRest, and was left out");
        }
    }
}
