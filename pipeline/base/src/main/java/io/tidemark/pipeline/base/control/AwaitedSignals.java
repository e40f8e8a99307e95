package io.tidemark.pipeline.base.control;

import io.netty.util.concurrent.FastThreadLocalThread;
import io.tidemark.sinks.FirstFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/** One subscription, read by the thread that has made it. It takes no lock, since event loops send the signals. */
final class AwaitedSignals<T> implements CoreSubscriber<T>, AutoCloseable {
    private final Thread reader = Thread.currentThread();
    private final Queue<T> items = new ConcurrentLinkedQueue<>();
    private final Context context = Await.CONTEXT.get();
    private final long demand;
    private volatile @Nullable Subscription subscription;
    private volatile @Nullable Throwable failure;
    private volatile boolean ended;
    private volatile boolean closed;

    /** Subscribes, unless the operation was cancelled. */
    AwaitedSignals(Publisher<T> source, long demand) {
        this.demand = demand;
        requireOwnThread();
        var unused = nanosLeft();
        source.subscribe(this);
    }

    /** Subscribes even if the operation was cancelled. */
    AwaitedSignals(Publisher<T> source) {
        this.demand = Long.MAX_VALUE;
        requireOwnThread();
        source.subscribe(this);
    }

    @Override
    public Context currentContext() {
        return context;
    }

    boolean hasEnded() {
        return ended;
    }

    private void requireOwnThread() {
        if (Schedulers.isNonBlockingThread(reader)
                || reader instanceof FastThreadLocalThread
                || reader instanceof Await.PoolThread) {
            throw new IllegalStateException(
                    "thread " + reader.getName() + " is shared and must not wait: use Await.sequential");
        }
    }

    /** Returns the time until the deadline. Throws if the operation was cancelled. */
    private long nanosLeft() {
        Long end = Await.DEADLINE.get();
        long left = end == null ? Long.MAX_VALUE : end - System.nanoTime();
        if (left <= 0 || reader.isInterrupted()) {
            throw new Await.Cancellation();
        }
        return left;
    }

    /**
     * Returns the value of a {@code Mono}. A value that has arrived is returned even after an interrupt, so that the caller can close
     * it.
     */
    @Nullable
    T only() {
        while (!ended) {
            if (reader.isInterrupted() && !items.isEmpty()) {
                return items.poll();
            }
            LockSupport.parkNanos(nanosLeft());
        }
        throwFailure();
        return items.poll();
    }

    /** Returns the next item; null after the last one. A failure comes after the items that were sent before it. */
    @Nullable
    T next() {
        while (true) {
            long left = nanosLeft();
            boolean last = ended;
            T item = items.poll();
            if (item != null) {
                return item;
            }
            if (last) {
                throwFailure();
                return null;
            }
            LockSupport.parkNanos(left);
        }
    }

    /** Returns the items that are there or come first; none if that takes too long, and null after the last one. */
    @Nullable
    List<T> arrived(Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            long left = Math.min(nanosLeft(), end - System.nanoTime());
            boolean last = ended;
            List<T> batch = new ArrayList<>();
            for (T item = items.poll(); item != null; item = items.poll()) {
                batch.add(item);
            }
            if (batch.isEmpty() && last) {
                throwFailure();
                return null;
            }
            if (!batch.isEmpty() || left <= 0) {
                return batch;
            }
            LockSupport.parkNanos(left);
        }
    }

    void request(int count) {
        Subscription known = subscription;
        if (known != null && count > 0) {
            known.request(count);
        }
    }

    void throwFailure() {
        Throwable known = failure;
        if (known instanceof Error error) {
            throw error;
        }
        if (known != null) {
            throw known instanceof IOException io ? new Await.SignalledIoFailure(io) : Exceptions.propagate(known);
        }
    }

    @Override
    public void onSubscribe(Subscription given) {
        subscription = given;
        if (closed) {
            given.cancel();
        } else {
            given.request(demand);
        }
    }

    @Override
    public void onNext(T item) {
        items.add(item);
        LockSupport.unpark(reader);
    }

    @Override
    public void onError(Throwable error) {
        failure = FirstFailure.of(error);
        onComplete();
    }

    @Override
    public void onComplete() {
        ended = true;
        LockSupport.unpark(reader);
    }

    /**
     * Cancels the subscription if it has not ended. The interrupt is cleared meanwhile, because it would close the file channels of a
     * clean-up.
     */
    @Override
    public void close() {
        closed = true;
        Subscription known = subscription;
        if (known == null || ended) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        try {
            known.cancel();
        } finally {
            if (interrupted) {
                reader.interrupt();
            }
        }
    }
}
