package io.tidemark.pipeline.base.config;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * When the service takes backups of a cluster: {@code cluster.<name>.backup}.
 *
 * @param normal when it takes a backup; null for never
 * @param full when it takes a full backup; null for never
 * @param randomDelay the longest random delay before a backup starts
 * @param maxAge the age from which {@code check} reports the newest backup as too old; null to derive the age from the schedule
 * @param jobs when it runs other commands than backup, by their names: {@code cluster.<name>.<command>.schedule}
 */
public record ScheduleRules(
        @Nullable CronExpression normal,
        @Nullable CronExpression full,
        Duration randomDelay,
        Preferred preferred,
        @Nullable Duration maxAge,
        Map<String, CronExpression> jobs) {
    /** The default: the service takes no backups. People and cron start them. */
    public static final ScheduleRules NONE =
            new ScheduleRules(null, null, Duration.ZERO, Preferred.ANY, null, Map.of());

    public ScheduleRules {
        jobs = Map.copyOf(jobs);
    }

    /** Where several servers of one cluster run the service: the server whose service starts a backup first. */
    public enum Preferred {
        ANY,
        STANDBY
    }

    /** Returns whether backups are scheduled. */
    public boolean isSet() {
        return normal != null || full != null;
    }
}
