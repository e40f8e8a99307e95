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
    private final List<Times> all;

    private record Times(CronExpression cron, BackupKind kind) {}

    /**
     * One time at which a job is due.
     *
     * @param kind for other jobs than backups: full at a time of their own schedule, and incremental if they follow the backup of this time
     */
    record Slot(Instant due, BackupKind kind) {
        /** Returns the name by which the backup's intent refers to this slot. */
        String name() {
            return due.toString();
        }
    }

    /** Makes the timetable of the backups. */
    Timetable(ScheduleRules rules, ZoneId zone) {
        this(Stream.concat(times(rules.full(), BackupKind.FULL), times(rules.normal(), BackupKind.INCREMENTAL)), zone);
    }

    private Timetable(Stream<Times> all, ZoneId zone) {
        this.all = all.toList();
        this.zone = zone;
    }

    /**
     * Returns the timetable of another job; empty if it never runs.
     *
     * @param own null if the job has no schedule of its own
     * @param followed the backups after which it runs too
     */
    static Optional<Timetable> ofJob(@Nullable CronExpression own, ScheduleRules followed, ZoneId zone) {
        Stream<Times> all = Stream.concat(
                times(own, BackupKind.FULL),
                Stream.concat(
                        times(followed.full(), BackupKind.INCREMENTAL),
                        times(followed.normal(), BackupKind.INCREMENTAL)));
        return Optional.of(new Timetable(all, zone)).filter(timetable -> !timetable.all.isEmpty());
    }

    private static Stream<Times> times(@Nullable CronExpression cron, BackupKind kind) {
        return cron == null ? Stream.empty() : Stream.of(new Times(cron, kind));
    }

    /**
     * Returns the last time of each schedule that has passed, full backups first. One backup is enough for all earlier times
     * that were missed.
     */
    List<Slot> last(Instant now) {
        return all.stream().map(one -> last(one.cron(), one.kind(), now)).toList();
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
        return all.stream().map(one -> next(one.cron(), one.kind(), now)).min(Comparator.comparing(Slot::due));
    }

    private Slot last(CronExpression times, BackupKind kind, Instant now) {
        LocalDateTime wall = times.last(LocalDateTime.ofInstant(now, zone).plusHours(HOURS_OF_A_CHANGE));
        while (instant(wall).isAfter(now)) {
            wall = times.last(wall.minusMinutes(1));
        }
        return new Slot(instant(wall), kind);
    }

    private Slot next(CronExpression times, BackupKind kind, Instant now) {
        LocalDateTime wall = times.next(LocalDateTime.ofInstant(now, zone).minusHours(HOURS_OF_A_CHANGE));
        while (!instant(wall).isAfter(now)) {
            wall = times.next(wall);
        }
        return new Slot(instant(wall), kind);
    }

    private Instant instant(LocalDateTime wall) {
        return wall.atZone(zone).toInstant();
    }
}
