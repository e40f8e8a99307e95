package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/** Runs an action at the worst moment: while one reactive operator passes a secret to the next. */
public final class SecretOnItsWay<S extends AutoCloseable> {
    private static final String HOOK = "secret-on-its-way";

    private final Class<S> type;
    private final IntConsumer before;
    private final Runnable after;
    private final Queue<S> seen = new ConcurrentLinkedQueue<>();

    /** The moment of the cancel, as the first operator with the secret sees it. */
    public enum Cancel {
        BEFORE_IT_IS_HANDED_ON,
        /** The operator has not completed yet. */
        AFTER_IT_WAS_HANDED_ON
    }

    private SecretOnItsWay(Class<S> type, IntConsumer before, Runnable after) {
        this.type = type;
        this.before = before;
        this.after = after;
    }

    /**
     * Cancels the subscription and waits until that is done.
     *
     * @param type of the secrets
     * @return all secrets of this type that any operator has seen
     */
    public static <S extends AutoCloseable> Collection<S> cancelled(
            Class<S> type, Cancel moment, Supplier<Mono<? extends AutoCloseable>> work) throws InterruptedException {
        Caller caller = new Caller();
        CountDownLatch cancelled = new CountDownLatch(1);
        SecretOnItsWay<S> secret = new SecretOnItsWay<>(
                type,
                operator -> {
                    if (moment == Cancel.BEFORE_IT_IS_HANDED_ON) {
                        caller.cancel();
                    }
                },
                () -> {
                    caller.cancel();
                    cancelled.countDown();
                });
        secret.watch();
        try {
            work.get().subscribe(caller);
            assertThat(cancelled.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            Hooks.resetOnEachOperator(HOOK);
        }
        return secret.seen;
    }

    /**
     * Receives the result and closes it.
     *
     * @param event called before an operator passes the secret on, with the number of operators so far
     * @param arrival makes the secret arrive, on this thread
     * @return the same as {@link #cancelled}
     */
    public static <S extends AutoCloseable> Collection<S> met(
            Class<S> type, IntConsumer event, Supplier<Mono<? extends AutoCloseable>> work, Runnable arrival) {
        SecretOnItsWay<S> secret = new SecretOnItsWay<>(type, event, () -> {});
        secret.watch();
        try {
            work.get().subscribe(new Caller());
            arrival.run();
        } finally {
            Hooks.resetOnEachOperator(HOOK);
        }
        return secret.seen;
    }

    private void watch() {
        Hooks.onEachOperator(HOOK, Operators.lift((from, next) -> new Watching(next)));
    }

    private static final class Caller extends BaseSubscriber<AutoCloseable> {
        @Override
        protected void hookOnNext(AutoCloseable given) {
            try {
                given.close();
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }
    }

    private final class Watching implements CoreSubscriber<Object> {
        private final CoreSubscriber<? super Object> next;

        Watching(CoreSubscriber<? super Object> next) {
            this.next = next;
        }

        @Override
        public Context currentContext() {
            return next.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            next.onSubscribe(subscription);
        }

        @Override
        public void onNext(Object value) {
            if (!type.isInstance(value)) {
                next.onNext(value);
                return;
            }
            seen.add(type.cast(value));
            before.accept(seen.size());
            next.onNext(value);
            after.run();
        }

        @Override
        public void onError(Throwable failure) {
            next.onError(failure);
        }

        @Override
        public void onComplete() {
            next.onComplete();
        }
    }
}
