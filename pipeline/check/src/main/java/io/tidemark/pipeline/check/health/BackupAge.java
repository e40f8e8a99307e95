package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ScheduleRules;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/** Decides how old the newest good backup of a cluster may be. */
public final class BackupAge {
    /** How long after its scheduled time a backup may end. */
    private static final Duration GRACE = Duration.ofHours(12);

    /** Allows one backup each night, with time to spare. */
    private static final Duration WITHOUT_SCHEDULE = Duration.ofHours(36);

    private BackupAge() {}

    /**
     * Returns the configured age. If none is configured, it returns the time since the last scheduled backup that should have
     * ended by now.
     */
    public static Duration allowed(ClusterSettings cluster, Instant now) {
        ScheduleRules rules = cluster.schedule();
        Duration configured = rules.maxAge();
        if (configured != null) {
            return configured;
        }
        LocalDateTime until = LocalDateTime.ofInstant(now.minus(GRACE).minus(rules.randomDelay()), cluster.zone());
        return Stream.of(rules.normal(), rules.full())
                .filter(Objects::nonNull)
                .map(times -> times.last(until).atZone(cluster.zone()).toInstant())
                .max(Comparator.naturalOrder())
                .map(due -> Duration.between(due, now))
                .orElse(WITHOUT_SCHEDULE);
    }
}
