package io.tidemark.pipeline.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler.Worker;

/** Adds delays to a worker that has none. When a delay is over, the task goes into the queue of that worker. */
final class TimedWorker implements Worker {
    private final Worker calls;
    private final ScheduledExecutorService timer;
    private final Disposable.Composite waiting = Disposables.composite();

    /** @param timer lent */
    TimedWorker(Worker calls, ScheduledExecutorService timer) {
        this.calls = calls;
        this.timer = timer;
    }

    static Disposable cancelling(Future<?> future) {
        return () -> future.cancel(false);
    }

    @Override
    public Disposable schedule(Runnable task) {
        return calls.schedule(task);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        if (delay <= 0) {
            return calls.schedule(task);
        }
        return kept(timer.schedule(() -> calls.schedule(task), delay, unit));
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return kept(timer.scheduleAtFixedRate(() -> calls.schedule(task), initialDelay, period, unit));
    }

    private Disposable kept(Future<?> future) {
        Disposable disposable = cancelling(future);
        waiting.add(disposable);
        return disposable;
    }

    @Override
    public void dispose() {
        waiting.dispose();
        calls.dispose();
    }

    @Override
    public boolean isDisposed() {
        return calls.isDisposed();
    }
}
