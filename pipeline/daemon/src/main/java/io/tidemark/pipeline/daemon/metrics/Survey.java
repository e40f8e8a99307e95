package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.failure.DoublingPause;
import io.tidemark.pipeline.base.failure.SystemWords;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Asks one question regularly and keeps the last answer. The same question never runs twice at a time. So if it hangs, it needs
 * only one thread, however long that takes. If an answer took long, the pause before the next question is longer, so that
 * watching a repository does not keep it busy. After a failure the pause is shorter, so that a problem does not outlast its cause for long.
 *
 * @param <T> the answer
 */
final class Survey<T> {
    /** After this time, an open question is reported as not answered. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** The pause is at least this many times as long as the last answer took. */
    private static final int SHARE = 20;

    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    /** The pause after a first failure. It doubles with each further one, up to the usual pause. */
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(10);

    private final Mono<T> question;
    private final Duration pause;
    private final Clock clock;
    private final Disposable.Swap running = Disposables.swap();
    private boolean asking;
    private @Nullable Instant asked;
    private @Nullable Instant next;
    private @Nullable T answer;
    private @Nullable Instant answered;
    private @Nullable Throwable failure;
    private int failuresInARow;
    private long tookNanos;

    /**
     * The current knowledge.
     *
     * @param answer the last one, which may be old; null if there was none, or the question had no result
     * @param at when the answer was given; null if there was none
     * @param problem why there is no newer answer; null if there is no problem
     */
    record Answer<T>(
            @Nullable T answer,
            @Nullable Instant at,
            @Nullable String problem) {}

    /**
     * @param question asked at each subscription; must not block its subscriber
     * @param pause between an answer and the next question
     */
    Survey(Mono<T> question, Duration pause, Clock clock) {
        this.question = question;
        this.pause = pause;
        this.clock = clock;
    }

    /** Asks the question if it is due. Never blocks and never fails. */
    void askIfDue() {
        synchronized (this) {
            Instant now = clock.instant();
            if (asking || running.isDisposed() || (next != null && now.isBefore(next))) {
                return;
            }
            asked = now;
            next = now;
            asking = true;
        }
        // outside of the lock, because the answer may come within this call
        var unused = question.doOnSubscribe(begun -> running.replace(begun::cancel))
                .doOnSuccess(this::answered)
                .doOnError(this::failed)
                .onErrorComplete()
                .subscribe();
    }

    /** Does the same without waiting for the end of the pause. */
    void askNow() {
        synchronized (this) {
            next = null;
        }
        askIfDue();
    }

    /** Does the same with a shorter pause than usual. The pause after a failure stays, and that after a slow answer up to {@code longest}. */
    void askSooner(Duration shorter, Duration longest) {
        synchronized (this) {
            if (answered != null && failure == null) {
                Duration age = Duration.between(answered, clock.instant()).abs();
                if (age.compareTo(longest) >= 0 || age.compareTo(shorter) >= 0 && age.toNanos() >= tookNanos * SHARE) {
                    next = null;
                }
            }
        }
        askIfDue();
    }

    private synchronized void answered(@Nullable T found) {
        Instant now = clock.instant();
        tookNanos = asked == null ? 0 : Duration.between(asked, now).toNanos();
        answer = found;
        failure = null;
        failuresInARow = 0;
        answered = now;
        ended(now.plusNanos(Math.max(pause.toNanos(), Math.min(tookNanos * SHARE, LONGEST_PAUSE.toNanos()))));
    }

    private synchronized void failed(Throwable why) {
        failure = why;
        failuresInARow++;
        ended(clock.instant().plus(new DoublingPause(AFTER_A_FAILURE, pause).after(failuresInARow)));
    }

    private void ended(Instant again) {
        asking = false;
        next = again;
    }

    synchronized Answer<T> last() {
        Instant since = asked;
        String problem = failure == null ? null : SystemWords.of(failure);
        if (asking && since != null) {
            Duration open = Duration.between(since, clock.instant());
            problem = open.compareTo(PATIENCE) > 0 ? "no answer for " + open.toSeconds() + " s" : problem;
        }
        return new Answer<>(answer, answered, problem);
    }

    /** Cancels the open question, and lets no other begin, because the caller may close the clients that it needs. */
    void stop() {
        running.dispose();
    }
}
