package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.daemon.metrics.Standing;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The schedules of all jobs of one cluster. A backup waits only for another backup. The others wait until no job of the cluster runs,
 * so that they do not compete for the same disks and stores. May be called from any thread.
 */
final class ClusterJobs {
    private final List<JobKind> kinds;
    private final Clock clock;
    private final EventLog events;
    private final Map<JobKind, ClusterSchedule> schedules = new ConcurrentHashMap<>();

    /** @param kinds in the order in which they begin */
    ClusterJobs(List<JobKind> kinds, Clock clock, EventLog events) {
        this.kinds = kinds;
        this.clock = clock;
        this.events = events;
    }

    /** Changes to another configuration. A job that has no schedule any more is cancelled. */
    void follow(ClusterSettings cluster, Supplier<Duration> delaying, Function<JobKind, SlotWork> work) {
        for (JobKind kind : kinds) {
            Timetable timetable = kind.timetable(cluster).orElse(null);
            ClusterSchedule known = schedules.get(kind);
            if (timetable == null) {
                Optional.ofNullable(schedules.remove(kind)).ifPresent(ClusterSchedule::stop);
            } else if (known == null) {
                schedules.put(kind, new ClusterSchedule(kind, timetable, delaying, work.apply(kind), clock, events));
            } else {
                known.follow(timetable, delaying, work.apply(kind));
            }
        }
    }

    void pauseUntil(Instant end) {
        schedules.values().forEach(schedule -> schedule.pauseUntil(end));
    }

    /** Starts what is due and need not wait. */
    void look() {
        for (JobKind kind : kinds) {
            ClusterSchedule schedule = schedules.get(kind);
            ClusterSchedule backups = schedules.get(JobKind.BACKUP);
            if (schedule != null && backups != null && !kind.takesBackup()) {
                schedule.followBackupsUntil(backups.keptUntil());
            }
            if (schedule != null
                    && (kind.takesBackup()
                            ? schedule.isRunning() || !takesBackup()
                            : schedules.values().stream().noneMatch(ClusterSchedule::isRunning))) {
                schedule.look();
            }
        }
    }

    /** @param due null if no extra backup is */
    void askForExtraBackup(Timetable.@Nullable Slot due, int percentOfTime) {
        Optional.ofNullable(schedules.get(JobKind.EXTRA)).ifPresent(schedule -> schedule.ask(due, percentOfTime));
    }

    boolean takesBackup() {
        return schedules.entrySet().stream()
                .anyMatch(one -> one.getKey().takesBackup() && one.getValue().isRunning());
    }

    /** Cancels all running jobs. */
    void stop() {
        schedules.values().forEach(ClusterSchedule::stop);
    }

    Standing.@Nullable Schedule backups() {
        ClusterSchedule schedule = schedules.get(JobKind.BACKUP);
        return schedule == null ? null : schedule.standing();
    }

    List<Standing.Job> others() {
        return kinds.stream()
                .filter(kind -> !kind.isBackup())
                .flatMap(kind -> Stream.ofNullable(schedules.get(kind)))
                .map(ClusterSchedule::asJob)
                .toList();
    }
}
