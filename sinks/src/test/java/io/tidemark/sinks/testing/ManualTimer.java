package io.tidemark.sinks.testing;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;

/**
 * A scheduler whose time passes only when a test says so. Any thread may use it.
 *
 * <p>Reactor's {@code VirtualTimeScheduler} is safe only for one thread. It looks at its first task and removes it in two steps, so it
 * loses a task if another thread adds or cancels one in between.
 */
public final class ManualTimer implements Scheduler {
    private record Task(long due, long number, Runnable work) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
    private final Worker direct = createWorker();
    private long added;
    private boolean running;

    // Times are in nanoseconds.
    private long now;
    private long target;

    /** Runs the tasks that are due within this time, in order. If another thread is running tasks, that thread runs these too. */
    public void advanceTimeBy(Duration time) {
        synchronized (this) {
            target += time.toNanos();
            if (running) {
                return;
            }
            running = true;
        }
        for (Task task = nextDue(); task != null; task = nextDue()) {
            task.work().run();
        }
    }

    private synchronized Task nextDue() {
        running = !tasks.isEmpty() && tasks.element().due() <= target;
        now = running ? tasks.element().due() : target;
        return running ? tasks.remove() : null;
    }

    private void add(Runnable work, long delayNanos) {
        synchronized (this) {
            tasks.add(new Task(now + Math.max(0, delayNanos), added++, work));
        }
        advanceTimeBy(Duration.ZERO);
    }

    @Override
    public synchronized long now(TimeUnit unit) {
        return unit.convert(Duration.ofNanos(now));
    }

    @Override
    public Disposable schedule(Runnable work) {
        return direct.schedule(work);
    }

    @Override
    public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
        return direct.schedule(work, delay, unit);
    }

    @Override
    public Disposable schedulePeriodically(Runnable work, long delay, long period, TimeUnit unit) {
        return direct.schedulePeriodically(work, delay, period, unit);
    }

    @Override
    public Worker createWorker() {
        return new ManualWorker();
    }

    private final class ManualWorker implements Worker {
        private volatile boolean disposed;

        @Override
        public Disposable schedule(Runnable work) {
            return schedule(work, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        public Disposable schedule(Runnable work, long delay, TimeUnit unit) {
            return schedulePeriodically(work, delay, 0, unit);
        }

        /** @param period 0 runs the task once */
        @Override
        public Disposable schedulePeriodically(Runnable work, long delay, long period, TimeUnit unit) {
            if (disposed) {
                throw Exceptions.failWithRejected();
            }
            Disposable handle = Disposables.single();
            add(() -> run(work, handle, unit.toNanos(period)), unit.toNanos(delay));
            return handle;
        }

        private void run(Runnable work, Disposable handle, long periodNanos) {
            if (disposed || handle.isDisposed()) {
                return;
            }
            work.run();
            if (periodNanos > 0) {
                add(() -> run(work, handle, periodNanos), periodNanos);
            } else {
                handle.dispose();
            }
        }

        @Override
        public void dispose() {
            disposed = true;
        }

        @Override
        public boolean isDisposed() {
            return disposed;
        }
    }
}
