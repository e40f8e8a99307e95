package io.tidemark.pipeline.keys.provider;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A time limit for questions about keys. Reactor's own timeout drops an answer that arrives in the same moment, and a key would
 * stay in memory. This class closes it.
 *
 * @param timer must work even if threads for files hang
 */
public record TimeLimit(Duration time, Scheduler timer) {

    /**
     * Returns the same work, which fails with {@code TimeoutException} after the time limit. For results that need not be
     * closed.
     */
    public <T> Mono<T> on(Mono<T> work) {
        return work.timeout(time, timer);
    }

    /** Like {@link #on(Mono)}, but every result is either given to the subscriber or closed. */
    public <T> Mono<T> on(Mono<T> work, Consumer<? super T> closing) {
        return Mono.defer(() -> {
            Custody<T> custody = new Custody<>(closing);
            return on(work.doOnNext(custody::take))
                    .filter(custody::release)
                    .doOnError(failure -> custody.end())
                    .doOnCancel(custody::end);
        });
    }

    /** Holds a result from its arrival until the subscriber has it, and closes it if that does not happen. */
    private static final class Custody<T> {
        private final Consumer<? super T> closing;
        // Guarded by this object's lock.
        private @Nullable T held;
        private boolean ended;

        Custody(Consumer<? super T> closing) {
            this.closing = closing;
        }

        void take(T arrived) {
            synchronized (this) {
                if (!ended) {
                    held = arrived;
                    return;
                }
            }
            closing.accept(arrived);
        }

        /** Returns whether the result may be given to the subscriber. After a cancel it is already closed. */
        synchronized boolean release(T given) {
            held = null;
            return !ended;
        }

        void end() {
            T left;
            synchronized (this) {
                ended = true;
                left = held;
                held = null;
            }
            if (left != null) {
                closing.accept(left);
            }
        }
    }
}
