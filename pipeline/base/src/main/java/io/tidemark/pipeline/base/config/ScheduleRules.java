package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * When the service takes backups of a cluster: {@code cluster.<name>.backup}.
 *
 * @param normal when it takes a backup; null for never
 * @param full when it takes a full backup; null for never
 * @param randomDelay the longest random delay before a backup starts
 * @param maxAge the age from which {@code check} reports the newest backup as too old; null to derive the age from the schedule
 * @param jobs when it runs other commands than backup, by their names: {@code cluster.<name>.<command>.schedule}
 * @param afterBackup what it verifies after each of its backups
 */
public record ScheduleRules(
        @Nullable CronExpression normal,
        @Nullable CronExpression full,
        Duration randomDelay,
        Preferred preferred,
        @Nullable Duration maxAge,
        Map<String, CronExpression> jobs,
        AfterBackup afterBackup) {
    static final Setting<CronExpression> NORMAL = new Setting<>(
            "cluster.*.backup.schedule",
            new CronText(),
            Disclosure.OPEN,
            "When the service takes a backup, written as in a crontab, in cluster.<name>.time-zone. If backups were missed, the"
                    + " service takes one as soon as it runs again. Without a schedule the service takes none: run `tidemark backup` yourself"
                    + " or with cron.",
            "30 2 * * *");

    static final Setting<CronExpression> FULL = new Setting<>(
            "cluster.*.backup.full-schedule",
            new CronText(),
            Disclosure.OPEN,
            "When the service takes a full backup, which does not build on an earlier one. If both schedules are due, only the full"
                    + " backup is taken.",
            "30 2 1 * *");

    static final Setting<Duration> RANDOM_DELAY = new Setting<>(
            "cluster.*.backup.random-delay",
            new SettingType.Time("0s", "1d"),
            "0s",
            Disclosure.OPEN,
            "The longest delay of a backup after its scheduled time, so that many clusters do not start at once. The delay is"
                    + " computed from the names of host and cluster: it is always the same for one cluster on one host.",
            "30m");

    static final Setting<Preferred> PREFERRED = new Setting<>(
            "cluster.*.backup.prefer",
            Choice.of(Preferred.ANY, Preferred.STANDBY),
            "any",
            Disclosure.OPEN,
            "Which service takes the backup if several servers of one cluster run the service. `any`: the first one that starts."
                    + " `standby`: the service on the primary waits 10 minutes, so that one on a standby can start before it.",
            "standby");

    static final Setting<Duration> MAX_AGE = new Setting<>(
            "cluster.*.backup.max-age",
            new SettingType.Time("1h", "3650d"),
            Disclosure.OPEN,
            "How old the newest good backup may be before `check` warns. Without it, `check` warns 12 hours after a scheduled"
                    + " backup should have begun; without a schedule it warns after 36 hours.",
            "8d");

    static final Setting<CronExpression> REHEARSE = new Setting<>(
            "cluster.*.rehearse.schedule",
            new CronText(),
            Disclosure.OPEN,
            "When the service rehearses a restore to the end of the archived WAL, written as in a crontab, in cluster.<name>.time-zone."
                    + " Without a schedule it runs no rehearsals.",
            "0 5 * * sun");

    static final Setting<CronExpression> VERIFY = new Setting<>(
            "cluster.*.verify.schedule",
            new CronText(),
            Disclosure.OPEN,
            "When the service runs `tidemark verify`, which reads back all that the kept backups and their WAL need, in every repository. An interrupted run resumes where it stopped.",
            "0 4 * * 0");

    static final Setting<AfterBackup> AFTER_BACKUP = new Setting<>(
            "cluster.*.verify.after-backup",
            Choice.of(AfterBackup.NEW, AfterBackup.OFF),
            "new",
            Disclosure.OPEN,
            "What the service verifies after each scheduled backup. `new`: it reads back, in every repository, the WAL and the parts of backups"
                    + " that no verification has read yet. `off`: nothing, which saves one download of each object.",
            "off");

    /** The schedules of other jobs than backups. Each is named {@code cluster.*.<command>.schedule}. */
    static final List<Setting<CronExpression>> JOBS = List.of(REHEARSE, VERIFY);

    static final List<Setting<?>> ALL =
            Setting.all(List.of(NORMAL, FULL, RANDOM_DELAY, PREFERRED, MAX_AGE), JOBS, List.of(AFTER_BACKUP));

    /** The default: the service takes no backups. People and cron start them. */
    public static final ScheduleRules NONE =
            new ScheduleRules(null, null, Duration.ZERO, Preferred.ANY, null, Map.of(), AfterBackup.NEW);

    public ScheduleRules {
        jobs = Map.copyOf(jobs);
    }

    /** Where several servers of one cluster run the service: the server whose service starts a backup first. */
    public enum Preferred {
        ANY,
        STANDBY
    }

    /** What the service verifies after a scheduled backup. */
    public enum AfterBackup {
        NEW,
        OFF
    }

    /** Returns whether backups are scheduled. */
    public boolean isSet() {
        return normal != null || full != null;
    }

    static ScheduleRules read(SettingValues values, String cluster) {
        return new ScheduleRules(
                values.orNull(NORMAL, cluster),
                values.orNull(FULL, cluster),
                values.required(RANDOM_DELAY, cluster),
                values.required(PREFERRED, cluster),
                values.orNull(MAX_AGE, cluster),
                readJobs(values, cluster),
                values.required(AFTER_BACKUP, cluster));
    }

    private static Map<String, CronExpression> readJobs(SettingValues values, String cluster) {
        Map<String, CronExpression> jobs = new TreeMap<>();
        for (Setting<CronExpression> schedule : JOBS) {
            values.value(schedule, cluster)
                    .ifPresent(
                            times -> jobs.put(Setting.split(schedule.pattern()).get(2), times));
        }
        return jobs;
    }
}
