package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.holes.Holes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that a scratch server gets on its command line, where they win over all files of the origin. Pure. The restore has
 * already written those that every copy has.
 */
public final class ScratchSettings {
    static final int PORT = 5432;

    private static final String IGNORE_INVALID_PAGES = "ignore_invalid_pages";

    /** The server may share its host with production, so it takes little memory and disk. The user may change these. */
    private static final List<String> MODEST = List.of(
            "shared_buffers=256MB",
            "huge_pages=off",
            "maintenance_work_mem=128MB",
            "max_wal_size=1GB",
            "wal_keep_size=0",
            "autovacuum=off",
            "update_process_title=on",
            "cluster_name=tidemark-scratch");

    /**
     * Without hot standby, recovery does not pause for a setting that is too low. The log has no statements and no errors of sessions,
     * because they may contain rows.
     */
    private static final List<String> FIXED = List.of(
            "listen_addresses=",
            "port=" + PORT,
            "unix_socket_group=",
            "unix_socket_permissions=0700",
            "ssl=off",
            "archive_mode=off",
            "hot_standby=off",
            "restart_after_crash=off",
            "logging_collector=off",
            "log_destination=stderr",
            "lc_messages=C",
            "log_min_messages=log",
            "log_min_error_statement=panic",
            "log_statement=none",
            "log_min_duration_statement=-1",
            "log_connections=off",
            "log_disconnections=off");

    private static final Pattern OF_THE_RESTORE = Pattern.compile(
            "recovery_(target|end).*|restore_command|archive_.*|primary_.*|config_file|max_logical_replication_workers|cron\\.launch_active_jobs|timescaledb\\.max_background_workers");

    private ScratchSettings() {}

    /**
     * Returns all settings as {@code name=value}, of which later ones override earlier ones.
     *
     * @param asked the user's settings, in the same form
     * @throws UsageError if one of them would change the target, or bring the copy in touch with production
     */
    public static List<String> of(Path root, Path data, List<String> asked) {
        List<String> fixed = new ArrayList<>(FIXED);
        fixed.addAll(List.of(
                "data_directory=" + data,
                "hba_file=" + root.resolve("pg_hba.conf"),
                "ident_file=" + root.resolve("pg_ident.conf"),
                "external_pid_file=" + root.resolve("server.pid"),
                "unix_socket_directories=\"" + root + "\""));
        for (String setting : asked) {
            String name = name(setting);
            if (!setting.matches("(?s)[A-Za-z_][A-Za-z0-9_.]*=.*")) {
                throw new UsageError("server setting '" + setting + "', expected NAME=VALUE");
            }
            if (OF_THE_RESTORE.matcher(name).matches()
                    || fixed.stream().map(ScratchSettings::name).anyMatch(name::equals)) {
                throw new UsageError(
                        "the scratch server's " + name
                                + " cannot be changed: it leads to the target, or keeps the copy private and away from production");
            }
        }
        return Stream.of(MODEST, asked, fixed).flatMap(List::stream).toList();
    }

    /**
     * Returns the same for a server from which rows are taken, and that is never started again. So it writes nothing for a crash, and
     * archive-get leaves holes for the zeros in its WAL. Replay must pass over the pages of holes,
     * and {@link FileProof} reads in the log which pages it has passed over. If the user sets {@code ignore_invalid_pages}, the log does
     * not have them.
     */
    public static List<String> forRows(Path root, Path data, List<String> asked, Holes holes) {
        List<String> all = new ArrayList<>(List.of("fsync=off", "full_page_writes=off", "wal_init_zero=off"));
        if (!holes.isEmpty()) {
            all.add(IGNORE_INVALID_PAGES + "=on");
        }
        all.addAll(of(root, data, asked));
        if (asked.stream().map(ScratchSettings::name).noneMatch(IGNORE_INVALID_PAGES::equals)) {
            all.add("log_min_messages=warning");
        }
        return all;
    }

    private static String name(String setting) {
        return setting.split("=", 2)[0].toLowerCase(Locale.ROOT);
    }
}
