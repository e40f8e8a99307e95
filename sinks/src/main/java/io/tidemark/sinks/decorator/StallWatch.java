package io.tidemark.sinks.decorator;

import io.netty.util.ReferenceCountUtil;
import io.tidemark.sinks.StoreUnavailable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Passes on what a store returns, and fails with {@link StoreUnavailable} if the store is silent for too long although
 * something was requested. Reactor's own timeout would not do, because it also counts the time that the consumer takes.
 */
final class StallWatch<T> extends Flux<T> {
    private static final int LOOKS = 8;

    private final Flux<T> source;
    private final String what;
    private final Duration longest;
    private final SilenceTimer silence;
    private final Scheduler timer;

    StallWatch(Flux<T> source, String what, Duration longest, SilenceTimer silence, Scheduler timer) {
        this.source = source;
        this.what = what;
        this.longest = longest;
        this.silence = silence;
        this.timer = timer;
    }

    @Override
    public void subscribe(CoreSubscriber<? super T> actual) {
        source.subscribe(new Watching(actual));
    }

    private enum State {
        IDLE,
        GIVING,
        ENDED
    }

    private final class Watching implements CoreSubscriber<T>, Subscription {
        private final CoreSubscriber<? super T> actual;
        private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
        private final AtomicLong owed = new AtomicLong();
        private final Disposable.Swap looks = Disposables.swap();
        private volatile Subscription upstream = Operators.emptySubscription();

        Watching(CoreSubscriber<? super T> actual) {
            this.actual = actual;
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            upstream = subscription;
            long period = Math.max(1, longest.toNanos() / LOOKS);
            looks.update(timer.schedulePeriodically(this::look, period, period, TimeUnit.NANOSECONDS));
            actual.onSubscribe(this);
        }

        @Override
        public void request(long n) {
            // Until now the consumer was slow, not the store.
            if (owed.getAndUpdate(old -> Operators.addCap(old, n)) == 0) {
                silence.restart();
            }
            upstream.request(n);
        }

        @Override
        public void onNext(T element) {
            if (!state.compareAndSet(State.IDLE, State.GIVING)) {
                // The element was already on its way when the attempt was ended.
                ReferenceCountUtil.safeRelease(element);
                return;
            }
            silence.restart();
            owed.getAndUpdate(old -> old == Long.MAX_VALUE ? old : old - 1);
            actual.onNext(element);
            state.compareAndSet(State.GIVING, State.IDLE);
        }

        @Override
        public void onError(Throwable error) {
            looks.dispose();
            if (state.getAndSet(State.ENDED) != State.ENDED) {
                actual.onError(error);
            }
        }

        @Override
        public void onComplete() {
            looks.dispose();
            if (state.getAndSet(State.ENDED) != State.ENDED) {
                actual.onComplete();
            }
        }

        @Override
        public void cancel() {
            looks.dispose();
            upstream.cancel();
        }

        private void look() {
            if (owed.get() > 0
                    && silence.silentNanos() >= longest.toNanos()
                    && state.compareAndSet(State.IDLE, State.ENDED)) {
                looks.dispose();
                upstream.cancel();
                actual.onError(new StoreUnavailable(
                        what + ": the store sent no data for " + longest.toMillis() + " ms", null));
            }
        }
    }
}
