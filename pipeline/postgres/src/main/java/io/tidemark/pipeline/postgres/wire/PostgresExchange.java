package io.tidemark.pipeline.postgres.wire;

import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/** One request and its answer, up to ReadyForQuery. Keeps the demand of its one subscriber, and whether that has cancelled. */
final class PostgresExchange implements Subscription {
    private static final AtomicLongFieldUpdater<PostgresExchange> REQUESTED =
            AtomicLongFieldUpdater.newUpdater(PostgresExchange.class, "requested");

    private final SessionHandler session;
    private final CoreSubscriber<? super BackendMessage> subscriber;
    private final String attempted;
    private final FrontendMessage request;
    private final Duration first;
    private final Duration between;

    // Any thread adds; the event loop subtracts.
    private volatile long requested;
    // Set by any thread; read by the event loop.
    private volatile boolean cancelled;
    // The other fields are used by the event loop only.
    private boolean answered;
    private @Nullable RuntimeException refusal;

    PostgresExchange(
            SessionHandler session,
            CoreSubscriber<? super BackendMessage> subscriber,
            String attempted,
            FrontendMessage request,
            Duration first,
            Duration between) {
        this.session = session;
        this.subscriber = subscriber;
        this.attempted = attempted;
        this.request = request;
        this.first = first;
        this.between = between;
    }

    @Override
    public void request(long n) {
        if (Operators.validate(n)) {
            long before = Operators.addCap(REQUESTED, this, n);
            if (before == 0) {
                session.demanded();
            }
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        session.cancelled(this);
    }

    /** Returns what was tried, for messages. */
    String attempted() {
        return attempted;
    }

    FrontendMessage request() {
        return request;
    }

    /** Returns how long the server may be silent now. */
    long patienceNanos() {
        return (answered ? between : first).toNanos();
    }

    /**
     * Whether the next message can be processed: either the subscriber wants it, or it is skipped because the server has
     * refused the request.
     */
    boolean wantsMore() {
        return requested > 0 || refusal != null;
    }

    /** Returns true the first time it is called. */
    boolean isFirstAnswer() {
        boolean isFirst = !answered;
        answered = true;
        return isFirst;
    }

    void refused(RuntimeException failure) {
        if (refusal == null) {
            refusal = failure;
        }
    }

    /** Passes the message on. Only allowed if {@link #wantsMore}. */
    void next(BackendMessage message) {
        if (cancelled || refusal != null) {
            message.discard();
            return;
        }
        if (requested != Long.MAX_VALUE) {
            REQUESTED.decrementAndGet(this);
        }
        subscriber.onNext(message);
    }

    void complete() {
        if (cancelled) {
            return;
        }
        if (refusal != null) {
            subscriber.onError(refusal);
        } else {
            subscriber.onComplete();
        }
    }

    /** The server's own error is kept, because it explains more than what happened to the connection afterwards. */
    void fail(Throwable failure) {
        if (cancelled) {
            return;
        }
        subscriber.onError(refusal != null ? refusal : failure);
    }
}
