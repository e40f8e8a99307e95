package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes when one job of a cluster is due. A time that does not exist, because clocks are set forward in that night, means
 * the time one hour later. If a time exists twice, the first one is meant.
 */
final class Timetable {
    /** No time zone ever changes its clock by more than this. */
    private static final int HOURS_OF_A_CHANGE = 3;

    private final ZoneId zone;
    private final @Nullable CronExpression normal;
    private final @Nullable CronExpression full;

    /**
     * One time at which a job is due.
     *
     * @param kind has a meaning only for backups
     */
    record Slot(Instant due, BackupKind kind) {
        /** Returns the name by which the backup's intent refers to this slot. */
        String name() {
            return due.toString();
        }
    }

    Timetable(ScheduleRules rules, ZoneId zone) {
        this.normal = rules.normal();
        this.full = rules.full();
        this.zone = zone;
    }

    Timetable(CronExpression times, ZoneId zone) {
        this.normal = times;
        this.full = null;
        this.zone = zone;
    }

    /**
     * Returns the last time of each schedule that has passed, full backups first. One backup is enough for all earlier times
     * that were missed.
     */
    List<Slot> last(Instant now) {
        return Stream.of(last(full, BackupKind.FULL, now), last(normal, BackupKind.INCREMENTAL, now))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the time before the last one that has passed. A job that has not ended since then has missed a whole turn. */
    Instant beforeLast(Instant now) {
        return newest(newest(now).minusSeconds(1));
    }

    private Instant newest(Instant now) {
        return last(now).stream().map(Slot::due).max(Instant::compareTo).orElse(now);
    }

    /** Returns the next time. If both schedules have the same time, it is that of the full backup. */
    Optional<Slot> next(Instant now) {
        return Stream.of(next(full, BackupKind.FULL, now), next(normal, BackupKind.INCREMENTAL, now))
                .flatMap(Optional::stream)
                .min(Comparator.comparing(Slot::due));
    }

    private Optional<Slot> last(@Nullable CronExpression times, BackupKind kind, Instant now) {
        if (times == null) {
            return Optional.empty();
        }
        LocalDateTime wall = times.last(LocalDateTime.ofInstant(now, zone).plusHours(HOURS_OF_A_CHANGE));
        while (instant(wall).isAfter(now)) {
            wall = times.last(wall.minusMinutes(1));
        }
        return Optional.of(new Slot(instant(wall), kind));
    }

    private Optional<Slot> next(@Nullable CronExpression times, BackupKind kind, Instant now) {
        if (times == null) {
            return Optional.empty();
        }
        LocalDateTime wall = times.next(LocalDateTime.ofInstant(now, zone).minusHours(HOURS_OF_A_CHANGE));
        while (!instant(wall).isAfter(now)) {
            wall = times.next(wall);
        }
        return Optional.of(new Slot(instant(wall), kind));
    }

    private Instant instant(LocalDateTime wall) {
        return wall.atZone(zone).toInstant();
    }
}
