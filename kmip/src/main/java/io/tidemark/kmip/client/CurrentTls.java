package io.tidemark.kmip.client;

import io.netty.util.concurrent.Ticker;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.TimedOut;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Gives the current reading of the certificate files. The files are looked at once a second at most, because a look needs
 * another thread and costs more than a request. If the file system does not answer, the last good reading is used.
 */
final class CurrentTls {
    /**
     * The longest time until a renewed certificate is noticed. Also the longest wait for a look, if there is an earlier
     * reading.
     */
    static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    private final TlsSource source;
    private final Ticker ticker;
    private final Scheduler timers;
    private volatile @Nullable KmipTls latest;

    // Guarded by this object's lock.
    private @Nullable CompletableFuture<@Nullable KmipTls> look;
    private long nextLook;

    /** @param timers end the wait for files that do not answer */
    CurrentTls(TlsSource source, Ticker ticker, Scheduler timers) {
        this.source = source;
        this.ticker = ticker;
        this.timers = timers;
        this.nextLook = ticker.nanoTime();
    }

    /** Returns the latest reading of the files, at most about a second old. */
    Mono<KmipTls> get(Attempt attempt, Deadline deadline) {
        return Mono.defer(() -> {
            KmipTls known = latest;
            if (known == null) {
                return within(deadline.nanosLeft(), look(), Mono.error(() -> silent(attempt)));
            }
            // Only half of the time, so that some is left for the request.
            long patience = Math.min(BETWEEN_LOOKS.toNanos(), deadline.nanosLeft() / 2);
            return isLookDue() ? within(patience, look(), Mono.just(known)) : Mono.just(known);
        });
    }

    private Mono<KmipTls> within(long nanos, CompletableFuture<@Nullable KmipTls> reading, Mono<KmipTls> otherwise) {
        return Mono.fromFuture(reading, /* suppressCancel= */ true)
                .timeout(Mono.delay(Duration.ofNanos(nanos), timers), otherwise);
    }

    /** Returns whether the files should be looked at again. While a look is under way, others do not wait for it. */
    private synchronized boolean isLookDue() {
        return ticker.nanoTime() - nextLook >= 0 && (look == null || look.isDone());
    }

    /**
     * Returns the look that is under way, or begins one. The look continues if its caller gives up, so that files that hang
     * block one thread and not all.
     */
    private synchronized CompletableFuture<@Nullable KmipTls> look() {
        CompletableFuture<@Nullable KmipTls> last = look;
        if (last == null || last.isDone()) {
            nextLook = ticker.nanoTime() + BETWEEN_LOOKS.toNanos();
            last = source.current().doOnNext(read -> latest = read).toFuture();
            look = last;
        }
        return last;
    }

    private static TimedOut silent(Attempt attempt) {
        return new TimedOut(
                attempt,
                "the files of our certificates could not be read before the deadline, and no server was asked",
                "check whether the file system that they are on answers");
    }

    /** Returns the reading that {@link #get} gave last, to any caller. */
    KmipTls latest() {
        KmipTls known = latest;
        if (known == null) {
            throw new IllegalStateException("nobody has looked at the files yet");
        }
        return known;
    }
}
