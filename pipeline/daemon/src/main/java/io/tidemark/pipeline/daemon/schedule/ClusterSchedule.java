package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.DoublingPause;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Elsewhere;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Kept;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * The schedule of one job of one cluster. It starts one run at a time, and tries again after a failure. May be called from any thread.
 */
final class ClusterSchedule {
    private static final DoublingPause AFTER_A_FAILURE = new DoublingPause(Duration.ofMinutes(5), Duration.ofHours(1));
    private static final Duration LOOK_AGAIN = Duration.ofMinutes(2);

    private final JobKind job;
    private final Clock clock;
    private final EventLog events;
    private Timetable timetable;
    private Supplier<Duration> delaying;
    private Duration delay = Duration.ZERO;
    private SlotWork work;

    private @Nullable Disposable running;
    private @Nullable Instant since;
    private Instant notBefore = Instant.MIN;
    private Instant pausedUntil = Instant.MIN;
    /** All runs of a kind that were due until this time are done. */
    private final Map<BackupKind, Instant> kept = new EnumMap<>(BackupKind.class);

    /** A run that follows a backup waits until the backups are done up to its time. */
    private Instant backedUp = Instant.MAX;

    /** A run that is due without a schedule. */
    private @Nullable Slot asked;

    private int percentOfTime = 100;
    private int failuresInARow;
    private long taken;
    private long failures;
    private @Nullable Instant lastTaken;
    private @Nullable Instant waitingSince;
    private Standing.@Nullable Fault lastFailure;

    /** @param delaying returns how much later than scheduled a run starts; may block */
    ClusterSchedule(
            JobKind job,
            Timetable timetable,
            Supplier<Duration> delaying,
            SlotWork work,
            Clock clock,
            EventLog events) {
        this.job = job;
        this.timetable = timetable;
        this.delaying = delaying;
        this.work = work;
        this.clock = clock;
        this.events = events;
    }

    /** Changes to another configuration. A running job finishes with the old one. */
    synchronized void follow(Timetable next, Supplier<Duration> nextDelaying, SlotWork nextWork) {
        timetable = next;
        delaying = nextDelaying;
        work = nextWork;
        notBefore = Instant.MIN;
        kept.clear();
    }

    /** Lets no run begin before this time. A job that was due meanwhile runs once then. */
    synchronized void pauseUntil(Instant end) {
        pausedUntil = end;
    }

    /** Returns the latest time whose run is done. */
    synchronized Instant keptUntil() {
        return kept.values().stream().max(Instant::compareTo).orElse(Instant.MIN);
    }

    synchronized void followBackupsUntil(Instant time) {
        backedUp = time;
    }

    /** Makes a run due beside the schedule, or none. After each run there is a pause, so that the runs take only a part of the time. */
    synchronized void ask(@Nullable Slot run, int percent) {
        asked = run;
        percentOfTime = percent;
    }

    /** Starts the run that is due, if there is one. Blocks only to look at one file. */
    void look() {
        Supplier<Duration> asked;
        synchronized (this) {
            asked = delaying;
        }
        Duration now = asked.get();
        synchronized (this) {
            delay = now;
        }
        begin();
    }

    private void begin() {
        List<Slot> due;
        SlotWork taking;
        Disposable.Swap run = Disposables.swap();
        synchronized (this) {
            Instant time = clock.instant();
            if (running != null || time.isBefore(notBefore) || time.isBefore(pausedUntil)) {
                return;
            }
            due = Stream.concat(timetable.last(time.minus(delay)).stream(), Stream.ofNullable(asked))
                    .filter(slot -> slot.due().isAfter(kept.getOrDefault(slot.kind(), Instant.MIN)))
                    .filter(slot ->
                            slot.kind() == BackupKind.FULL || !slot.due().isAfter(backedUp))
                    .toList();
            if (due.isEmpty()) {
                return;
            }
            running = run;
            since = time;
            taking = work;
        }
        // outside of the lock, because the job may end within this call
        run.update(taking.run(due).doFinally(signal -> ended()).subscribe(outcome -> told(due, outcome), this::failed));
    }

    synchronized boolean isRunning() {
        return running != null;
    }

    private synchronized void ended() {
        Instant now = clock.instant();
        if (since != null && percentOfTime < 100) {
            notBefore = Collections.max(
                    List.of(notBefore, now.plus(ExtraBackups.rest(Duration.between(since, now), percentOfTime))));
        }
        running = null;
        since = null;
    }

    private void told(List<Slot> due, Outcome outcome) {
        if (outcome instanceof Elsewhere elsewhere) {
            lookLater();
            events.report(Event.of(ScheduleEvent.ELSEWHERE).with("node", elsewhere.where()));
        } else if (outcome instanceof Taken done) {
            count(done);
            keep(due);
            events.report(event(done));
        } else if (outcome instanceof Kept) {
            forgetFailure(due);
            keep(due);
        }
    }

    private Event event(Taken done) {
        Throwable fault = done.fault();
        Event event = job.isBackup()
                ? Event.of(fault == null ? ScheduleEvent.TAKEN : ScheduleEvent.FAULTY)
                        .with("label", done.label())
                : Event.of(fault == null ? ScheduleEvent.JOB_DONE : ScheduleEvent.JOB_FAULTY)
                        .with("job", job.command())
                        .with("result", done.label());
        return fault == null ? event : event.because(fault);
    }

    private synchronized void lookLater() {
        notBefore = clock.instant().plus(LOOK_AGAIN);
        waitingSince = waitingSince == null ? clock.instant() : waitingSince;
    }

    private synchronized void count(Taken done) {
        taken++;
        lastTaken = clock.instant();
        failuresInARow = 0;
        lastFailure = done.fault() == null ? null : Standing.Fault.of(clock.instant(), done.fault());
    }

    /** Another node or a person has done the work. A fault in this node's own result stays until there is a result for a later time. */
    private synchronized void forgetFailure(List<Slot> due) {
        Instant own = lastTaken;
        if (failuresInARow > 0
                || (job.isBackup()
                        && own != null
                        && due.stream().anyMatch(slot -> slot.due().isAfter(own)))) {
            failuresInARow = 0;
            lastFailure = null;
        }
    }

    private synchronized void keep(List<Slot> due) {
        waitingSince = null;
        due.forEach(slot -> kept.merge(slot.kind(), slot.due(), BinaryOperator.maxBy(Instant::compareTo)));
    }

    private void failed(Throwable why) {
        if (why instanceof Busy && job.takesBackup()) {
            lookLater();
            events.report(Event.of(ScheduleEvent.ELSEWHERE).because(why));
            return;
        }
        Duration pause;
        synchronized (this) {
            failures++;
            failuresInARow++;
            pause = AFTER_A_FAILURE.after(failuresInARow);
            waitingSince = null;
            notBefore = clock.instant().plus(pause);
            lastFailure = Standing.Fault.of(clock.instant(), why);
        }
        Event event = job.isBackup()
                ? Event.of(ScheduleEvent.FAILED)
                : Event.of(ScheduleEvent.JOB_FAILED).with("job", job.command());
        events.report(event.with("again", "in " + pause.toMinutes() + " min").because(why));
    }

    /** Cancels a running job. */
    void stop() {
        Disposable now;
        synchronized (this) {
            now = running;
        }
        if (now != null) {
            now.dispose();
        }
    }

    synchronized Standing.Schedule standing() {
        Instant now = clock.instant();
        Instant next = timetable
                .next(now.minus(delay))
                .map(slot -> slot.due().plus(delay))
                .orElse(null);
        if (failuresInARow > 0 && notBefore.isAfter(now)) {
            next = notBefore;
        }
        return new Standing.Schedule(
                next != null && next.isBefore(pausedUntil) ? pausedUntil : next,
                since,
                lastTaken,
                taken,
                failures,
                lastFailure,
                waitingSince);
    }

    synchronized Standing.Job asJob() {
        return new Standing.Job(
                job.command(),
                job.noun(),
                standing(),
                timetable.beforeLast(clock.instant().minus(delay)));
    }
}
