package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.control.Await;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Scheduler.Worker;
import reactor.core.scheduler.Schedulers;

/**
 * Threads for calls that the operating system may never answer, for example because the server of a mounted file system is
 * gone. Such a call keeps its own thread; after a second, another thread takes its place. Delayed tasks, above all time limits,
 * have threads of their own, so that they never wait for a file.
 *
 * <p>Reactor's elastic scheduler does neither. It gives the thread of a cancelled task to the next task, although the first one
 * still hangs in it. And it runs time limits on the threads of the calls that they should end.
 */
public final class FileThreads implements Scheduler {
    private static final int THREADS = 16;
    /** Limit for the number of threads. If more calls than this hang, nothing can help any more. */
    private static final int MOST_THREADS = 1024;

    private static final Duration HANGS = Duration.ofSeconds(1);
    private static final long IDLE_SECONDS = 30;

    private final Map<Thread, Long> busySince = new ConcurrentHashMap<>();
    private final AtomicBoolean watched = new AtomicBoolean();
    private final Sinks.Empty<Void> over = Sinks.empty();
    private final ThreadPoolExecutor pool;
    private final ThreadPoolExecutor delayed;
    private final ScheduledExecutorService timer;
    private final Scheduler calls;
    private final Scheduler deadlines;

    /** Starts no thread yet. */
    public FileThreads(String name) {
        pool =
                new ThreadPoolExecutor(
                        THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name)) {
                    @Override
                    protected void beforeExecute(Thread thread, Runnable task) {
                        busySince.put(thread, System.nanoTime());
                    }

                    @Override
                    protected void afterExecute(Runnable task, Throwable thrown) {
                        busySince.remove(Thread.currentThread());
                    }

                    @Override
                    protected void terminated() {
                        var unused = over.tryEmitEmpty();
                    }
                };
        pool.allowCoreThreadTimeOut(true);
        delayed = (ThreadPoolExecutor) Executors.newCachedThreadPool(daemons(name + "-deadline"));
        timer = Executors.newSingleThreadScheduledExecutor(daemons(name + "-timer"));
        calls = Schedulers.fromExecutor(new LateTasks(this::execute), /* trampoline= */ true);
        deadlines = Schedulers.fromExecutor(new LateTasks(delayed), /* trampoline= */ true);
    }

    private static ThreadFactory daemons(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> new Await.PoolThread(task, name + "-" + count.incrementAndGet());
    }

    private void execute(Runnable task) {
        pool.execute(task);
        try {
            watch();
        } catch (RejectedExecutionException ended) {
            // The pool has taken the task, so it must not be run a second time.
        }
    }

    private void watch() {
        if (!pool.getQueue().isEmpty() && !watched.getAndSet(true)) {
            Future<?> soon = timer.schedule(this::makeRoom, HANGS.toMillis(), TimeUnit.MILLISECONDS);
            if (soon.isCancelled()) {
                watched.set(false);
            }
        }
    }

    /** Adds a thread for each one that hangs, as long as tasks wait. Afterwards the number goes down again. */
    private void makeRoom() {
        long now = System.nanoTime();
        int hanging = (int) busySince.values().stream()
                .filter(since -> now - since >= HANGS.toNanos())
                .count();
        int wanted = Math.min(MOST_THREADS, THREADS + hanging);
        if (wanted > pool.getMaximumPoolSize()) {
            pool.setMaximumPoolSize(wanted);
            pool.setCorePoolSize(wanted);
        } else {
            pool.setCorePoolSize(wanted);
            pool.setMaximumPoolSize(wanted);
        }
        watched.set(false);
        watch();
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
        // The delay may be over before this method returns, so the two steps must not replace each other.
        Disposable.Swap running = Disposables.swap();
        Future<?> waiting = timer.schedule(() -> running.update(deadlines.schedule(task)), delay, unit);
        return Disposables.composite(TimedWorker.cancelling(waiting), running);
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return TimedWorker.cancelling(
                timer.scheduleAtFixedRate(() -> deadlines.schedule(task), initialDelay, period, unit));
    }

    /** Returns a worker whose tasks run one after the other. A task that hangs holds up only its own worker. */
    @Override
    public Worker createWorker() {
        return new TimedWorker(calls.createWorker(), timer);
    }

    @Override
    public void dispose() {
        timer.shutdownNow();
        pool.shutdown();
        delayed.shutdown();
    }

    @Override
    public boolean isDisposed() {
        return pool.isShutdown();
    }

    /** Completes when all running tasks have ended. The subscriber decides how long to wait for a task that hangs. */
    @Override
    public Mono<Void> disposeGracefully() {
        return Mono.<Void>fromRunnable(this::dispose).then(over.asMono());
    }
}
