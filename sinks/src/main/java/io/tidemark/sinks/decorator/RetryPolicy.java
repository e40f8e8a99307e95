package io.tidemark.sinks.decorator;

import java.time.Duration;
import java.util.random.RandomGenerator;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * How long an operation is repeated, and with which pauses. The pause before attempt n+1 is random, between 0 and {@code
 * firstPause} · 2^(n-1), but never longer than {@code longestPause}. The number of attempts is not limited, only the time.
 *
 * @param firstPause the longest pause after the first failure; above zero
 * @param deadline time since the operation began, or since it last made progress (bytes or names arrived that need not be
 *     fetched again). After it, no attempt begins, and an attempt that waits for the store ends
 * @param stall how long an attempt may wait for the store before it counts as failed. Waiting for a slow source or consumer
 *     does not count
 */
public record RetryPolicy(Duration firstPause, Duration longestPause, Duration deadline, Duration stall) {

    private static final Duration FIRST_CONTACT = Duration.ofSeconds(20);

    public RetryPolicy {
        if (!isPositive(firstPause)
                || longestPause.compareTo(firstPause) < 0
                || !isPositive(deadline)
                || !isPositive(stall)) {
            throw new IllegalArgumentException("invalid retry policy: pauses of " + firstPause + " to " + longestPause
                    + ", deadline " + deadline + ", stall " + stall);
        }
    }

    /**
     * Returns a policy with pauses of 100 ms to 10 s. One attempt may wait for the store for a third of the deadline, but for
     * no more than a minute.
     */
    public static RetryPolicy within(Duration deadline) {
        Duration first = min(Duration.ofMillis(100), deadline);
        return new RetryPolicy(
                first,
                min(Duration.ofSeconds(10), deadline),
                deadline,
                min(Duration.ofMinutes(1), Duration.ofNanos(deadline.toNanos() / 3 + 1)));
    }

    /**
     * Returns the policy for a store that has not answered yet since this process began: its deadline is 20 s at most, so that
     * the caller soon asks another store. A store that goes away during hours of work gets the full deadline.
     */
    RetryPolicy ofFirstContact() {
        return deadline.compareTo(FIRST_CONTACT) <= 0
                ? this
                : new RetryPolicy(
                        min(firstPause, FIRST_CONTACT),
                        min(longestPause, FIRST_CONTACT),
                        FIRST_CONTACT,
                        min(stall, Duration.ofNanos(FIRST_CONTACT.toNanos() / 2)));
    }

    /**
     * Returns a retry for one part of an operation, such as a part of a multipart upload. It repeats what fails with a
     * transient {@code StoreException}, and each subscription has its own deadline. The final error names the number of
     * attempts and the time, and its cause is the last failure. An attempt that never ends is not noticed.
     *
     * @param timer runs the pauses
     */
    public Retry retry(String what, RandomGenerator random, Scheduler timer) {
        return Retry.from(failures -> new Attempts(what, () -> this, random, timer, (reason, pause, count) -> {})
                .generateCompanion(failures));
    }

    private static boolean isPositive(Duration duration) {
        return !duration.isZero() && !duration.isNegative();
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
