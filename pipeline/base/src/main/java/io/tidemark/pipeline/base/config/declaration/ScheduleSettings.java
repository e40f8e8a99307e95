package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.base.config.ScheduleRules.Preferred;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Declares the settings that say when the service takes backups, {@code cluster.<name>.backup}. {@link Settings} includes them.
 */
public final class ScheduleSettings {
    public static final Setting<CronExpression> NORMAL = new Setting<>(
            "cluster.*.backup.schedule",
            new CronText(),
            null,
            Disclosure.OPEN,
            "When the service takes a backup, written as in a crontab, in cluster.<name>.time-zone. If backups were missed, the"
                    + " service takes one as soon as it runs again. Without a schedule the service takes none: run `tidemark backup` yourself"
                    + " or with cron.",
            "30 2 * * *");

    public static final Setting<CronExpression> FULL = new Setting<>(
            "cluster.*.backup.full-schedule",
            new CronText(),
            null,
            Disclosure.OPEN,
            "When the service takes a full backup, which does not build on an earlier one. If both schedules are due, only the full"
                    + " backup is taken.",
            "30 2 1 * *");

    public static final Setting<Duration> RANDOM_DELAY = new Setting<>(
            "cluster.*.backup.random-delay",
            new SettingType.Time("0s", "1d"),
            "0s",
            Disclosure.OPEN,
            "The longest delay of a backup after its scheduled time, so that many clusters do not start at once. The delay is"
                    + " computed from the names of host and cluster: it is always the same for one cluster on one host.",
            "30m");

    public static final Setting<Preferred> PREFERRED = new Setting<>(
            "cluster.*.backup.prefer",
            new Choice<>(
                    List.of(new Choice.Word<>("any", Preferred.ANY), new Choice.Word<>("standby", Preferred.STANDBY))),
            "any",
            Disclosure.OPEN,
            "Which service takes the backup if several servers of one cluster run the service. `any`: the first one that starts."
                    + " `standby`: the service on the primary waits 10 minutes, so that one on a standby can start before it.",
            "standby");

    public static final Setting<Duration> MAX_AGE = new Setting<>(
            "cluster.*.backup.max-age",
            new SettingType.Time("1h", "3650d"),
            null,
            Disclosure.OPEN,
            "How old the newest good backup may be before `check` warns. Without it, `check` warns 12 hours after a scheduled"
                    + " backup should have begun; without a schedule it warns after 36 hours.",
            "8d");

    public static final Setting<Path> CONFIG_FILES = new Setting<>(
            "cluster.*.backup.config-files.#",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "A file or a directory on the server's host that each backup stores with the server's configuration, such as a TLS key. Without this setting, no private key and no key ring outside of the data directory is stored.",
            "/etc/ssl/private/db.key");

    public static final Setting<String> EXCLUDE = new Setting<>(
            "cluster.*.backup.exclude.#",
            new ExcludedPath(),
            null,
            Disclosure.OPEN,
            "A file or a directory that backups leave out, relative to the data directory. A directory is restored empty. Paths that PostgreSQL or pg_tde needs are refused.",
            "log");

    private static final Setting<CronExpression> VERIFY = new Setting<>(
            "cluster.*.verify.schedule",
            new CronText(),
            null,
            Disclosure.OPEN,
            "When the service runs `tidemark verify`, which reads back all that the kept backups and their WAL need, in every repository. An interrupted run resumes where it stopped.",
            "0 4 * * 0");

    /** The schedules of other jobs than backups. Each is named {@code cluster.*.<command>.schedule}. */
    public static final List<Setting<CronExpression>> JOBS = List.of(RehearsalSettings.SCHEDULE, VERIFY);

    /** Sorted by command, because the settings of one command must stand together in a configuration file. */
    static final List<Setting<?>> ALL = Stream.<List<? extends Setting<?>>>of(
                    List.of(NORMAL, FULL, RANDOM_DELAY, PREFERRED, MAX_AGE, CONFIG_FILES, EXCLUDE),
                    JOBS,
                    RehearsalSettings.OTHERS,
                    ReceiveSettings.ALL,
                    CheckSettings.ALL)
            .<Setting<?>>flatMap(List::stream)
            .sorted(Comparator.comparing(
                    setting -> Setting.split(setting.pattern()).get(2)))
            .toList();

    private ScheduleSettings() {}
}
