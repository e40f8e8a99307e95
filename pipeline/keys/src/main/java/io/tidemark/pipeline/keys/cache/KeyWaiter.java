package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.keys.provider.FetchedKey;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Operators;

/** One subscriber that waits for a key. It gets one key or one failure. A key that arrives after its cancel is closed. */
final class KeyWaiter implements Subscription {
    private final Subscriber<? super FetchedKey> subscriber;
    private final Consumer<KeyWaiter> onCancel;

    // Guarded by this object's lock. The subscriber is called outside of it.
    private boolean requested;
    private boolean ended;
    private @Nullable FetchedKey key;

    KeyWaiter(Subscriber<? super FetchedKey> subscriber, Consumer<KeyWaiter> onCancel) {
        this.subscriber = subscriber;
        this.onCancel = onCancel;
    }

    /** Gives the key to the subscriber, or keeps it until the subscriber requests it. */
    void give(FetchedKey given) {
        synchronized (this) {
            if (ended) {
                given.close();
                return;
            }
            if (!requested) {
                key = given;
                return;
            }
            ended = true;
        }
        emit(given);
    }

    void fail(Throwable failure) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        subscriber.onError(failure);
    }

    /** Returns whether the subscriber has an answer or has cancelled. */
    synchronized boolean isEnded() {
        return ended;
    }

    @Override
    public void request(long n) {
        if (!Operators.validate(n)) {
            return;
        }
        FetchedKey waiting;
        synchronized (this) {
            requested = true;
            waiting = key;
            key = null;
            if (ended || waiting == null) {
                return;
            }
            ended = true;
        }
        emit(waiting);
    }

    @Override
    public void cancel() {
        FetchedKey unwanted;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            unwanted = key;
            key = null;
        }
        if (unwanted != null) {
            unwanted.close();
        }
        onCancel.accept(this);
    }

    private void emit(FetchedKey given) {
        subscriber.onNext(given);
        subscriber.onComplete();
    }
}
