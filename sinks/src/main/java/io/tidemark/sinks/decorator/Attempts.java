package io.tidemark.sinks.decorator;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * Decides after each failed attempt of one operation whether another one follows, and when. Each subscription needs a new
 * object.
 */
final class Attempts extends Retry {
    /** Is told before each further attempt. */
    interface Listener {
        /** @param failures how many attempts have failed so far */
        void again(StoreException why, Duration pause, int failures);
    }

    private final String what;
    private final Supplier<RetryPolicy> policy;
    private final RandomGenerator random;
    private final Scheduler timer;
    private final Listener listener;
    private final long began;

    // Written by one attempt and read by the next, perhaps on another thread. Attempts never overlap.
    private volatile long since;
    private volatile boolean hasEnded;
    private int failures;
    private int failuresInARow;

    /**
     * @param what the operation, for messages
     * @param policy called for each decision
     */
    Attempts(String what, Supplier<RetryPolicy> policy, RandomGenerator random, Scheduler timer, Listener listener) {
        this.what = what;
        this.policy = policy;
        this.random = random;
        this.timer = timer;
        this.listener = listener;
        this.began = timer.now(TimeUnit.NANOSECONDS);
        this.since = began;
    }

    @Override
    public Publisher<Long> generateCompanion(Flux<RetrySignal> signals) {
        return signals.transform(inTurn(signal -> after(signal.failure()), 1));
    }

    /** Some data has arrived that need not be fetched again, so the pauses and the deadline start again. */
    void progressed() {
        since = timer.now(TimeUnit.NANOSECONDS);
        failuresInARow = 0;
    }

    /** A part of the operation has used up its own attempts, so no further one follows. */
    void end() {
        hasEnded = true;
    }

    /** Returns how long the next attempt may wait for the store. */
    Duration stall() {
        Duration left = policy.get().deadline().minusNanos(timer.now(TimeUnit.NANOSECONDS) - since);
        return left.compareTo(policy.get().stall()) < 0 && !left.isNegative() && !left.isZero()
                ? left
                : policy.get().stall();
    }

    private Mono<Long> after(Throwable failure) {
        return failure instanceof StoreException store && store.isTransient() && !hasEnded
                ? again(store)
                : Mono.error(failure);
    }

    private Mono<Long> again(StoreException failure) {
        failures++;
        failuresInARow++;
        Duration pause = pause();
        long now = timer.now(TimeUnit.NANOSECONDS);
        if (policy.get().deadline().minusNanos(now - since).compareTo(pause) <= 0) {
            return Mono.error(givenUp(failure, now - began));
        }
        listener.again(failure, pause, failures);
        return Mono.delay(pause, timer);
    }

    private Duration pause() {
        Duration most = policy.get().firstPause();
        for (int i = 1; i < failuresInARow && most.compareTo(policy.get().longestPause()) < 0; i++) {
            most = most.plus(most);
        }
        long nanos = Math.min(most.toNanos(), policy.get().longestPause().toNanos());
        return Duration.ofNanos(random.nextLong(nanos + 1));
    }

    private StoreUnavailable givenUp(StoreException last, long nanos) {
        String message = String.format(
                Locale.ROOT,
                "%s: gave up after %d attempt%s in %.1f s: %s",
                what,
                failures,
                failures == 1 ? "" : "s",
                nanos / 1e9,
                last.getMessage());
        return last instanceof StoreUnavailable answer && answer.asksToSlowDown()
                ? StoreUnavailable.slowDown(message, last)
                : new StoreUnavailable(message, last);
    }
}
