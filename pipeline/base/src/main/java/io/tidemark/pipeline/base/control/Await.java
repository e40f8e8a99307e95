package io.tidemark.pipeline.base.control;

import io.tidemark.pipeline.base.failure.DeadlinePassed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.context.Context;

/**
 * Lets sequential code wait for reactive code. No other class does that. Import the methods statically:
 *
 * <pre>{@code
 * try (Repository repository = await(site.open(cluster, settings))) {
 *     List<BackupLabel> labels = awaitList(catalog.labels());
 *     awaitDone(store.delete(name));
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> A thread may wait only if it belongs to one operation: the thread of a command, of a test, or of {@link #sequential}.
 * Event loops and the threads of pools are refused, because the awaited work may need the same thread. So never call a method that
 * waits from the lambda of a Reactor operator: wrap the call in {@link #sequential}. To run requests at the same time, wait for one
 * publisher that makes them all: {@code awaitList(names.transform(sideBySide(store::get, 8)))}.
 *
 * <p><b>Failures</b> are thrown as the publisher has signalled them. Only checked exceptions are wrapped: an {@link IOException} in an
 * {@link UncheckedIOException}, any other by {@link Exceptions#propagate}. {@link #sequential} unwraps both again. Of failures
 * that Reactor has joined, the first is thrown.
 *
 * <p><b>Cancellation.</b> An interrupt, or the deadline of {@link #within}, cancels the subscription and throws an {@link Error} that
 * ends the operation. So {@code catch (RuntimeException e)} means the same as {@code onErrorResume}: it sees every failure and no
 * cancellation. {@code finally} blocks run, but every later wait is cancelled before it subscribes. Only {@link #awaitCleanUp} still waits.
 */
public final class Await {
    /** How many items {@link #awaitEach} asks for ahead of its consumer. */
    private static final int PREFETCH = 32;

    /** The earliest deadline that {@link #within} has set for this thread, as a value of {@link System#nanoTime}. */
    static final ThreadLocal<@Nullable Long> DEADLINE = new ThreadLocal<>();

    /** The threads of {@link #sequential} that were cancelled, and that may still clean up. */
    private static final Set<Thread> CANCELLED = ConcurrentHashMap.newKeySet();

    /** The key under which Reactor finds a flow's own handler for failures that arrive after its end. */
    private static final String LATE_FAILURES = "reactor.onErrorDropped.local";

    /** The context of this thread's waits. It has only that handler, which {@link #sequential} passes on. */
    static final ThreadLocal<Context> CONTEXT = ThreadLocal.withInitial(Context::empty);

    private Await() {}

    /**
     * For {@code contextWrite}. If requests run side by side, a lost store makes all of them fail, and Reactor would log all but the first one. This
     * prevents that without a hook for the whole JVM.
     */
    public static Context ignoringLateFailures(Context context) {
        return context.put(LATE_FAILURES, (Consumer<Throwable>) late -> {});
    }

    /** A thread of a pool that may block on the operating system, but must not wait for other tasks. */
    public static final class PoolThread extends Thread {
        public PoolThread(Runnable task, String name) {
            super(task, name);
            setDaemon(true);
        }
    }

    /** Returns the value. A {@code Mono} that completes without one is a bug: see {@link #awaitOptional} and {@link #awaitDone}. */
    public static <T> T await(Mono<T> value) {
        return awaitOptional(value).orElseThrow(() -> new IllegalStateException("a step ended without its result"));
    }

    /** Returns the value; empty if there is none. */
    public static <T> Optional<T> awaitOptional(Mono<T> value) {
        try (AwaitedSignals<T> signals = new AwaitedSignals<>(value, Long.MAX_VALUE)) {
            return Optional.ofNullable(signals.only());
        }
    }

    /** Waits until the work is complete, and ignores its items. */
    public static void awaitDone(Publisher<?> work) {
        var unused = awaitOptional(Flux.from(work).then());
    }

    /** Returns all items in a list that the caller may change. For a listing without a bound, use {@link #awaitEach}. */
    public static <T> List<T> awaitList(Flux<T> items) {
        return await(items.collect(ArrayList::new, List::add));
    }

    /**
     * Passes each item to the consumer, on this thread, so the consumer may wait too. Only a few items are asked for ahead. They are
     * dropped if the consumer throws. So do not use this method for buffers or other items that must be released.
     */
    public static <T> void awaitEach(Flux<T> items, Consumer<? super T> consumer) {
        try (AwaitedSignals<T> signals = new AwaitedSignals<>(items, PREFETCH)) {
            for (T item = signals.next(); item != null; item = signals.next()) {
                consumer.accept(item);
                signals.request(1);
            }
        }
    }

    /**
     * Passes all items that have arrived to the consumer, on this thread, again and again. So a slow consumer gets larger lists. The same
     * holds for the items as with {@link #awaitEach}.
     *
     * @param most how many items are asked for ahead
     * @param quiet asked before each wait: if nothing comes for so long, the consumer gets an empty list
     */
    public static <T> void awaitBatches(Flux<T> items, int most, Supplier<Duration> quiet, Consumer<List<T>> consumer) {
        try (AwaitedSignals<T> signals = new AwaitedSignals<>(items, most)) {
            for (List<T> batch = signals.arrived(quiet.get()); batch != null; batch = signals.arrived(quiet.get())) {
                signals.request(batch.size());
                consumer.accept(batch);
            }
        }
    }

    /**
     * Returns the first item that passes the test, and cancels the rest. The test runs on this thread, so it may wait too. The next item is asked for
     * only after the test, because making it may be expensive.
     */
    public static <T> Optional<T> awaitFirst(Flux<T> items, Predicate<? super T> test) {
        try (AwaitedSignals<T> signals = new AwaitedSignals<>(items, 1)) {
            for (T item = signals.next(); item != null; item = signals.next()) {
                if (test.test(item)) {
                    return Optional.of(item);
                }
                signals.request(1);
            }
            return Optional.empty();
        }
    }

    /**
     * Waits for work that has to be done even after a cancellation. Use it in {@code finally} blocks. Neither an interrupt nor the deadline
     * of {@link #within} ends it.
     *
     * @throws DeadlinePassed if the work takes longer than its own limit
     */
    public static void awaitCleanUp(Duration limit, Publisher<?> work) {
        boolean interrupted = Thread.interrupted();
        long end = System.nanoTime() + limit.toNanos();
        try (AwaitedSignals<Void> signals = new AwaitedSignals<>(Flux.from(work).then())) {
            while (!signals.hasEnded()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    throw new DeadlinePassed("cleaning up did not end within " + limit.toSeconds() + " s");
                }
                LockSupport.parkNanos(left);
                interrupted |= Thread.interrupted();
            }
            signals.throwFailure();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs steps with one deadline for all their waits. Calls may be nested; the earliest deadline counts. The deadline cannot end a
     * call that hangs in the operating system on this thread, so such calls belong on the threads for files.
     *
     * @param late gives the result if the deadline passes, or throws the failure that explains it
     */
    public static <T> T within(Duration limit, Supplier<T> steps, Supplier<T> late) {
        Long outer = DEADLINE.get();
        long end = System.nanoTime() + limit.toNanos();
        if (outer != null && outer - end <= 0) {
            return steps.get();
        }
        DEADLINE.set(end);
        try {
            return steps.get();
        } catch (Cancellation cancellation) {
            if (Thread.currentThread().isInterrupted()) {
                throw cancellation;
            }
        } finally {
            DEADLINE.set(outer);
        }
        return late.get();
    }

    /**
     * Returns sequential code as a {@code Mono}, for a reactive caller or to run it beside other work. Each subscription starts a
     * thread, so use it for whole operations and not for each object of a listing. Cancelling interrupts the thread and returns at
     * once; {@link #settle} waits for its clean-up. If the steps return null, the {@code Mono} is empty.
     */
    public static <T> Mono<T> sequential(Callable<? extends @Nullable T> steps) {
        return Mono.create(sink -> {
            Thread thread = new Thread(() -> run(steps, sink), "control");
            thread.setDaemon(true);
            thread.start();
            var unused = sink.onCancel(() -> {
                CANCELLED.removeIf(earlier -> !earlier.isAlive());
                CANCELLED.add(thread);
                thread.interrupt();
            });
        });
    }

    private static <T> void run(Callable<? extends @Nullable T> steps, MonoSink<T> sink) {
        sink.contextView()
                .getOrEmpty(LATE_FAILURES)
                .ifPresent(handler -> CONTEXT.set(Context.of(LATE_FAILURES, handler)));
        T result;
        try {
            result = steps.call();
        } catch (Throwable failure) {
            if (!CANCELLED.contains(Thread.currentThread())) {
                sink.error(
                        failure instanceof SignalledIoFailure wrapped ? wrapped.signalled : Exceptions.unwrap(failure));
            }
            return;
        }
        sink.success(result);
    }

    /**
     * Waits until all cancelled threads of {@link #sequential} have cleaned up, but not longer than the limit. Call it before the process
     * ends.
     */
    public static void settle(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            // A thread that cleans up may cancel others, so the set is read anew each time.
            while (end - System.nanoTime() > 0) {
                Optional<Thread> busy =
                        CANCELLED.stream().filter(Thread::isAlive).findAny();
                if (busy.isEmpty()) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedJoin(busy.get(), end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends an operation. It is an {@code Error}, so that code which catches failures and continues does not catch it. */
    static final class Cancellation extends Error {
        Cancellation() {
            super("the operation was cancelled");
        }
    }

    static final class SignalledIoFailure extends UncheckedIOException {
        private final IOException signalled;

        SignalledIoFailure(IOException signalled) {
            super(signalled.getMessage(), signalled);
            this.signalled = signalled;
        }
    }
}
