package io.tidemark.pipeline.restore.settings;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OtherCluster;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The settings in {@code postgresql.auto.conf} that lead the recovery, and that say whether the restored server archives. */
public final class RecoverySettings {
    static final List<String> TARGETS = List.of(
            "recovery_target",
            "recovery_target_lsn",
            "recovery_target_name",
            "recovery_target_time",
            "recovery_target_xid");

    private static final String ARCHIVE_MODE = "archive_mode";

    /**
     * Settings that keep a copy out of its origin's work, until it takes the origin's place. The copy does not archive, follows
     * no server, uses no replication slot, and does not wait for the origin's standbys at a commit. After the promotion it
     * would also start the subscriptions in its catalogs, and scheduled jobs. If an extension is not loaded, PostgreSQL keeps
     * its setting and ignores it. Source: PostgreSQL 17, {@code ApplyLauncherRegister} (launcher.c); pg_cron 1.6; TimescaleDB,
     * src/loader/bgw_counter.c.
     */
    private static final List<ServerSetting> OF_COPIES = List.of(
            new ServerSetting(ARCHIVE_MODE, "off"),
            new ServerSetting("archive_command", ""),
            new ServerSetting("primary_conninfo", ""),
            new ServerSetting("primary_slot_name", ""),
            new ServerSetting("synchronous_standby_names", ""),
            new ServerSetting("max_logical_replication_workers", "0"),
            new ServerSetting("cron.launch_active_jobs", "off"),
            new ServerSetting("timescaledb.max_background_workers", "0"));

    /** The beginning of the {@code restore_command} of a refresh. */
    private static final String SKIP_TIMELINES = "f=%f; case $f in *.history) ";

    private RecoverySettings() {}

    /**
     * Returns the settings for a recovery. The timeline is always a number, because PostgreSQL's {@code latest} would also
     * follow a timeline that began after the plan was made.
     *
     * @param restoreCommand the text from {@link RestoreCommandLine#text}
     */
    public static List<ServerSetting> of(RestoreRequest request, TimelineId timeline, String restoreCommand) {
        List<ServerSetting> settings = new ArrayList<>();
        settings.add(new ServerSetting("restore_command", restoreCommand));
        settings.addAll(withoutOtherTargets(request.goal().target()));
        settings.addAll(request.goal().target().settings());
        settings.add(new ServerSetting("recovery_target_timeline", Long.toString(timeline.number())));
        RecoveryTarget.Kind kind = request.goal().target().kind();
        if (kind.mayExclude()) {
            boolean inclusive = request.goal().inclusion() == RecoveryGoal.Inclusion.INCLUSIVE;
            settings.add(new ServerSetting("recovery_target_inclusive", inclusive ? "on" : "off"));
        }
        if (kind != RecoveryTarget.Kind.LATEST) {
            settings.add(new ServerSetting(
                    "recovery_target_action", request.destination().action().toString()));
        }
        // a delay would slow the recovery down, and the origin's commands work on the origin's archive
        settings.add(new ServerSetting("recovery_min_apply_delay", "0"));
        settings.add(new ServerSetting("archive_cleanup_command", ""));
        settings.add(new ServerSetting("recovery_end_command", TemporaryUntil.AT_PROMOTION));
        if (request.destination().lineage() == Destination.Lineage.COPY) {
            settings.addAll(OF_COPIES);
            // replay makes new tablespaces as directories in pg_tblspc; without this setting no server starts that
            // finds one
            settings.add(new ServerSetting("allow_in_place_tablespaces", "on"));
        }
        return List.copyOf(settings);
    }

    /**
     * Returns the settings of a recovery with one more, which keeps PostgreSQL from removing WAL that the old cluster has not
     * archived. Until recovery has ended, checkpoints remove segments even if they wait to be archived. {@link SettingsOfRecovery} takes
     * it out again. Source: PostgreSQL 17, {@code XLogArchiveCheckDone} (xlogarchive.c).
     *
     * @param bytes the WAL from the first of these segments to the end of the recovery
     */
    public static List<ServerSetting> keepingWal(List<ServerSetting> settings, long bytes) {
        List<ServerSetting> all = new ArrayList<>(settings);
        all.add(new ServerSetting("wal_keep_size", (bytes >> 10) + "kB"));
        return all;
    }

    /**
     * Returns the settings of a copy that becomes another cluster. It recovers from the origin's archive, and archives into its own.
     *
     * <p>At its promotion PostgreSQL asks for the history files after the recovered timeline, and takes the first number that is absent. It does
     * not read them. So the shell answers with an empty file for each number before the wanted one. That command stands after the
     * cluster's own {@code restore_command}, and is taken out when recovery ends. Source: PostgreSQL 17, {@code findNewestTimeLine} (timeline.c).
     */
    public static List<ServerSetting> becoming(List<ServerSetting> ofCopy, TimelineId recovered, OtherCluster cluster) {
        String taken = SKIP_TIMELINES + "n=$((0x${f%%.*})); test $n -gt " + recovered.number() + " && test $n -lt "
                + cluster.timeline().number() + " && : >\"%p\" && exit;; esac; ";
        List<ServerSetting> all = new ArrayList<>(cluster.settings());
        for (ServerSetting one : ofCopy) {
            if (one.name().equals("restore_command")) {
                ServerSetting skipping = new ServerSetting(one.name(), taken + one.value());
                all.addAll(List.of(skipping, TemporaryUntil.PROMOTION.mark(skipping)));
            } else if (one.value().equals(TemporaryUntil.AT_PROMOTION)) {
                all.add(new ServerSetting(one.name(), one.value() + " && kill -HUP $(head -n 1 postmaster.pid)"));
            } else if (cluster.settings().stream().noneMatch(own -> own.name().equals(one.name()))) {
                all.add(one);
            }
        }
        return all;
    }

    /** Returns whether {@link #becoming} has written this {@code restore_command}. */
    public static boolean isOfRefresh(String restoreCommand) {
        return restoreCommand.startsWith(SKIP_TIMELINES);
    }

    /** Returns the settings for a server that takes its origin's place, but must not archive yet. */
    public static List<ServerSetting> withoutArchiving(List<ServerSetting> settings) {
        List<ServerSetting> all = new ArrayList<>(settings);
        all.removeIf(setting -> setting.name().equals(ARCHIVE_MODE));
        all.add(new ServerSetting(ARCHIVE_MODE, "off"));
        return all;
    }

    /** Returns whether a {@code postgresql.auto.conf} still has the setting by which a copy does not archive. */
    public static boolean keepsFromArchiving(String autoConf) {
        return AutoConf.line(ARCHIVE_MODE, List.of(autoConf))
                .map(AutoConf::value)
                .filter("off"::equals)
                .isPresent();
    }

    /** The names of the settings that every copy has until it takes its origin's place. */
    static List<String> ofCopies() {
        return OF_COPIES.stream().map(ServerSetting::name).toList();
    }

    /**
     * Returns the setting that a server needs if archive-get rewrites the WAL for other keys or providers. With {@code
     * archive_mode = always}, the server would archive each restored segment again. The repository already has the original
     * segment with other content, so {@code archive_command} would fail for ever. With {@code on}, the server archives only
     * what it writes itself. Source: PostgreSQL 17, {@code KeepFileRestoredFromArchive} (xlogarchive.c).
     *
     * @param configuration the configuration files; later ones override earlier ones
     */
    public static List<ServerSetting> ofRewrittenWal(List<String> configuration) {
        boolean always = AutoConf.line(ARCHIVE_MODE, configuration)
                .filter(line ->
                        line.replaceFirst("#.*", "").toLowerCase(Locale.ROOT).contains("always"))
                .isPresent();
        return always ? List.of(new ServerSetting(ARCHIVE_MODE, "on")) : List.of();
    }

    /** Returns what the user should know about {@code archive_mode} in this case. */
    public static List<String> notesOfRewrittenWal(List<String> configuration) {
        if (!ofRewrittenWal(configuration).isEmpty()) {
            return List.of(
                    "archive_mode is set from always to on: segments are rewritten for pg_tde's keys"
                            + " while they are replayed, and must not be archived again; set it back when the recovery has ended");
        }
        return AutoConf.line(ARCHIVE_MODE, configuration).isPresent()
                ? List.of()
                : List.of(
                        "the configuration in the backup does not say what archive_mode is: it must not be always before the recovery"
                                + " has ended, because segments are rewritten for pg_tde's keys");
    }

    /**
     * Returns empty values for all other recovery targets. A target in a configuration file would be a second one, which keeps
     * the server from starting, or it would end the recovery early. The empty values must come before the real target, because
     * PostgreSQL checks one setting after the other. Source: PostgreSQL 17, {@code assign_recovery_target} and similar
     * functions (xlogrecovery.c).
     */
    private static List<ServerSetting> withoutOtherTargets(RecoveryTarget target) {
        return TARGETS.stream()
                .filter(name ->
                        target.settings().stream().noneMatch(own -> own.name().equals(name)))
                .map(name -> new ServerSetting(name, ""))
                .toList();
    }
}
