package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** A request to the provider, with the subscribers that wait for its result. */
final class SharedRequest extends BaseSubscriber<FetchedKey> {
    /** Why the request was sent. */
    enum Purpose {
        /** For subscribers. It is cancelled when the last of them cancels. */
        DEMAND,
        /** For the cache, before a key's lifetime ends. It continues even if all subscribers cancel. */
        REFRESH
    }

    /** Receives the result. Not called after a cancel. */
    interface Listener {
        /** @param key given */
        void succeeded(SharedRequest request, FetchedKey key);

        void failed(SharedRequest request, Throwable failure);
    }

    private final KeyReference reference;
    private final Purpose purpose;
    private final Listener listener;
    /** Guarded by the cache's lock. */
    private final Set<KeyWaiter> waiters = new LinkedHashSet<>();
    /** Used only in signals of the provider, which never overlap. */
    private boolean answered;

    SharedRequest(KeyReference reference, Purpose purpose, Listener listener) {
        this.reference = reference;
        this.purpose = purpose;
        this.listener = listener;
    }

    KeyReference reference() {
        return reference;
    }

    void join(KeyWaiter waiter) {
        waiters.add(waiter);
    }

    /** Returns whether the subscriber was waiting for this request. */
    boolean leave(KeyWaiter waiter) {
        return waiters.remove(waiter);
    }

    boolean isUnwanted() {
        return waiters.isEmpty() && purpose == Purpose.DEMAND;
    }

    List<KeyWaiter> takeWaiters() {
        List<KeyWaiter> taken = new ArrayList<>(waiters);
        waiters.clear();
        return taken;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        requestUnbounded();
    }

    @Override
    protected void hookOnNext(FetchedKey key) {
        answered = true;
        listener.succeeded(this, key);
    }

    @Override
    protected void hookOnError(Throwable failure) {
        listener.failed(this, failure);
    }

    @Override
    protected void hookOnComplete() {
        if (!answered) {
            listener.failed(this, new IllegalStateException("a key provider gave neither a key nor a failure"));
        }
    }
}
