package io.tidemark.pipeline.runtime;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Threads for compression and cryptography. A thread that is free takes the next task.
 *
 * <p>Reactor's parallel scheduler binds each worker to one thread. Each file has two workers, one with little work and one with
 * much, such as decryption and decompression. With two threads, all the heavy workers came to the same thread, and the other
 * one was idle.
 */
final class CpuThreads implements Scheduler {
    private final ScheduledThreadPoolExecutor pool;
    private final Scheduler calls;
    private final Sinks.Empty<Void> over = Sinks.empty();

    /** Starts no thread yet. */
    CpuThreads(String name, int threads) {
        AtomicInteger count = new AtomicInteger();
        pool =
                new ScheduledThreadPoolExecutor(
                        threads, task -> new CpuThread(task, name + "-" + count.incrementAndGet())) {
                    @Override
                    protected void terminated() {
                        var unused = over.tryEmitEmpty();
                    }
                };
        pool.setRemoveOnCancelPolicy(true);
        pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        calls = Schedulers.fromExecutor(new LateTasks(pool), /* trampoline= */ true);
    }

    /** Reactor and BlockHound report code that blocks such a thread. */
    private static final class CpuThread extends Thread implements NonBlocking {
        CpuThread(Runnable task, String name) {
            super(task, name);
            setDaemon(true);
        }
    }

    @Override
    public Disposable schedule(Runnable task) {
        return calls.schedule(task);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return TimedWorker.cancelling(pool.schedule(task, delay, unit));
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return TimedWorker.cancelling(pool.scheduleAtFixedRate(task, initialDelay, period, unit));
    }

    /** Returns a worker whose tasks run one after the other, each on any thread. */
    @Override
    public Worker createWorker() {
        return new TimedWorker(calls.createWorker(), pool);
    }

    @Override
    public void dispose() {
        pool.shutdown();
    }

    @Override
    public boolean isDisposed() {
        return pool.isShutdown();
    }

    /** Completes when all running tasks have ended. */
    @Override
    public Mono<Void> disposeGracefully() {
        return Mono.<Void>fromRunnable(this::dispose).then(over.asMono());
    }
}
