package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the keys of another provider in memory for some time:
 * <ul>
 * <li>Within its lifetime a key is returned without asking the provider. The question must be the same as before, or say
 * exactly which key is meant. A name alone never returns a key that was found in another way.
 * <li>Subscribers with the same question share one request. It is cancelled when the last of them has cancelled.
 * <li>A key that is in use is fetched again before its lifetime ends. Until then the old one is returned.
 * <li>After its lifetime a key is returned only if the provider was asked and answered {@code UNREACHABLE}, for as long as
 *     the bounds allow. If the provider says that a key is missing, denied, wrong and so on, the key is removed at once, even within
 * its lifetime.
 * <li>Failures are not kept. Every key that is removed is overwritten.
 * </ul>
 */
public final class CachingKeyProvider implements KeyProvider, AutoCloseable {
    private final KeyProvider provider;
    private final CacheBounds bounds;
    private final Clock clock;
    private final Scheduler timers;
    private final RandomGenerator jitter;
    private final EventLog events;
    private final SharedRequest.Listener listener = new Answers();

    /** Guards all fields below and the cached keys. No foreign code runs under it, except for proofs. */
    private final Object lock = new Object();

    private final Map<KeyReference, CachedKey> kept = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private final Map<KeyReference, SharedRequest> requests = new HashMap<>();
    private boolean closed;

    /**
     * @param clock tells the age of a key. If it is set back, {@code timers} still end each lifetime
     * @param timers fetch keys again and remove them. Their work does not block
     */
    public CachingKeyProvider(
            KeyProvider provider,
            CacheBounds bounds,
            Clock clock,
            Scheduler timers,
            RandomGenerator jitter,
            EventLog events) {
        this.provider = provider;
        this.bounds = bounds;
        this.clock = clock;
        this.timers = timers;
        this.jitter = jitter;
        this.events = events;
    }

    @Override
    public String name() {
        return provider.name();
    }

    @Override
    public Mono<FetchedKey> fetch(KeyReference reference) {
        return Mono.<FetchedKey>fromDirect(subscriber -> subscribe(reference, subscriber))
                .doOnDiscard(FetchedKey.class, FetchedKey::close);
    }

    @Override
    public KeyProvider uncached() {
        return provider;
    }

    /** Takes copies of the keys of the cache that this one replaces, so that an outage does not begin anew. The provider is asked for each. */
    public void takeOver(CachingKeyProvider before) {
        List<CachedKey> copies;
        synchronized (before.lock) {
            copies = before.kept.values().stream()
                    .map(one -> one.handedOver(bounds))
                    .toList();
        }
        synchronized (lock) {
            for (CachedKey copy : copies) {
                if (closed || kept.containsKey(copy.reference())) {
                    copy.wipe();
                } else {
                    hold(copy, Duration.ZERO);
                }
            }
        }
    }

    public boolean hasKeys() {
        synchronized (lock) {
            return !kept.isEmpty();
        }
    }

    /** Overwrites all keys, cancels requests, and fails current and later subscribers. */
    @Override
    public void close() {
        List<SharedRequest> ended = new ArrayList<>();
        List<KeyWaiter> waiting = new ArrayList<>();
        synchronized (lock) {
            closed = true;
            kept.values().forEach(CachedKey::wipe);
            kept.clear();
            ended.addAll(requests.values());
            requests.clear();
            ended.forEach(request -> waiting.addAll(request.takeWaiters()));
        }
        ended.forEach(SharedRequest::cancel);
        waiting.forEach(waiter -> waiter.fail(afterClose()));
    }

    @Override
    public String toString() {
        return provider.toString();
    }

    private void subscribe(KeyReference reference, Subscriber<? super FetchedKey> subscriber) {
        KeyWaiter waiter = new KeyWaiter(subscriber, cancelled -> leave(reference, cancelled));
        subscriber.onSubscribe(waiter);
        ask(reference, waiter);
    }

    private void ask(KeyReference reference, KeyWaiter waiter) {
        FetchedKey copy = null;
        SharedRequest begun = null;
        boolean refused;
        synchronized (lock) {
            refused = closed;
            // A subscriber that has already cancelled must not join a request, because nobody would remove it.
            if (!refused && !waiter.isEnded()) {
                CachedKey usable = find(reference, cached -> cached.isUsable(clock.instant()));
                if (usable == null) {
                    begun = join(reference, waiter);
                } else {
                    copy = usable.use();
                    begun = usable.isRefreshDue(clock.instant()) ? refresh(usable) : null;
                }
            }
        }
        if (refused) {
            waiter.fail(afterClose());
        } else if (copy != null) {
            waiter.give(copy);
        }
        begin(begun);
    }

    /** Removes a subscriber. The last one cancels the request, unless the cache itself has sent it. */
    private void leave(KeyReference reference, KeyWaiter waiter) {
        SharedRequest ended = null;
        synchronized (lock) {
            SharedRequest request = requests.get(reference);
            // This may be a later request, which the subscriber never joined.
            if (request != null && request.leave(waiter) && request.isUnwanted()) {
                requests.remove(reference);
                ended = request;
            }
        }
        if (ended != null) {
            ended.cancel();
        }
    }

    /** Joins the subscriber to a request, under the lock. Returns the request if it is new; null if it is under way. */
    private @Nullable SharedRequest join(KeyReference reference, KeyWaiter waiter) {
        SharedRequest request = requests.get(reference);
        SharedRequest begun = null;
        if (request == null) {
            request = new SharedRequest(reference, SharedRequest.Purpose.DEMAND, listener);
            requests.put(reference, request);
            begun = request;
        }
        request.join(waiter);
        return begun;
    }

    /** Prepares a request that fetches the key again, under the lock. Returns null if one is under way. */
    private @Nullable SharedRequest refresh(CachedKey cached) {
        if (requests.containsKey(cached.reference())) {
            return null;
        }
        SharedRequest request = new SharedRequest(cached.reference(), SharedRequest.Purpose.REFRESH, listener);
        requests.put(cached.reference(), request);
        return request;
    }

    private void begin(@Nullable SharedRequest request) {
        if (request != null) {
            provider.fetch(request.reference()).subscribe(request);
        }
    }

    private @Nullable CachedKey find(KeyReference reference, Predicate<CachedKey> condition) {
        CachedKey same = kept.get(reference);
        if (same != null && condition.test(same)) {
            return same;
        }
        for (CachedKey cached : kept.values()) {
            if (cached.answers(reference) && condition.test(cached)) {
                return kept.get(cached.reference());
            }
        }
        return null;
    }

    /**
     * Keeps a key, under the lock. It is not kept if it does not pass the reference's proof, or if the timers have ended,
     * because nobody would remove it.
     */
    private void keep(KeyReference reference, FetchedKey key) {
        forget(reference);
        if (!reference.isProvenBy(key.bytes())) {
            key.close();
            return;
        }
        Duration refreshAfter = bounds.refreshAfter(jitter);
        CachedKey cached = new CachedKey(reference, key, clock.instant(), refreshAfter, bounds);
        hold(cached, refreshAfter);
    }

    private void hold(CachedKey cached, Duration refreshAfter) {
        Instant staleUntil = cached.staleUntil();
        try {
            cached.ownRefresh(later(refreshAfter, () -> refreshIfUsed(cached)));
            cached.ownTimer(later(bounds.lifetime(), cached::expire));
            if (staleUntil != null) {
                cached.ownTimer(later(Duration.between(clock.instant(), staleUntil), () -> wipe(cached)));
            }
        } catch (RejectedExecutionException ended) {
            cached.wipe();
            return;
        }
        kept.put(cached.reference(), cached);
        if (kept.size() > bounds.keys()) {
            Iterator<CachedKey> eldest = kept.values().iterator();
            eldest.next().wipe();
            eldest.remove();
        }
    }

    private Disposable later(Duration delay, Runnable task) {
        return timers.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void forget(KeyReference reference) {
        CachedKey old = kept.remove(reference);
        if (old != null) {
            old.wipe();
        }
    }

    private void refreshIfUsed(CachedKey cached) {
        SharedRequest begun = null;
        synchronized (lock) {
            if (kept.containsValue(cached) && cached.takeUse()) {
                begun = refresh(cached);
            }
        }
        begin(begun);
    }

    private void wipe(CachedKey cached) {
        synchronized (lock) {
            if (kept.containsValue(cached)) {
                forget(cached.reference());
            }
        }
    }

    /** Removes all keys that the reference means, under the lock. Returns whether there were any. */
    private boolean forgetMeantBy(KeyReference reference) {
        List<CachedKey> meant = kept.values().stream()
                .filter(cached -> cached.isMeantBy(reference))
                .toList();
        meant.forEach(cached -> forget(cached.reference()));
        return !meant.isEmpty();
    }

    /** Returns the key to use while the provider cannot be reached, under the lock; null if there is none. */
    private @Nullable CachedKey forOutage(KeyReference reference) {
        Instant now = clock.instant();
        CachedKey cached = find(reference, candidate -> candidate.isUsableOffline(now));
        if (cached != null) {
            Duration pause = bounds.pause(jitter);
            cached.useOfflineUntil(now.plus(pause));
            askAgainAfter(cached, pause);
        }
        return cached;
    }

    private void askAgainAfter(CachedKey cached, Duration pause) {
        cached.refreshAt(clock.instant().plus(pause));
        try {
            cached.ownRefresh(later(pause, () -> refreshIfUsed(cached)));
        } catch (RejectedExecutionException ended) {
            forget(cached.reference());
        }
    }

    private KeysFailed afterClose() {
        return new KeysFailed(
                Reason.UNREACHABLE, "key provider \"" + name() + "\" was closed while a key was asked for", null, null);
    }

    /** Handles the results of requests. If a request was cancelled in the meantime, its key is closed and nothing changes. */
    private final class Answers implements SharedRequest.Listener {
        @Override
        public void succeeded(SharedRequest request, FetchedKey key) {
            List<KeyWaiter> waiting;
            List<FetchedKey> copies = new ArrayList<>();
            synchronized (lock) {
                if (!requests.remove(request.reference(), request)) {
                    key.close();
                    return;
                }
                waiting = request.takeWaiters();
                waiting.forEach(waiter -> copies.add(key.duplicate()));
                keep(request.reference(), key);
            }
            give(waiting, copies);
        }

        @Override
        public void failed(SharedRequest request, Throwable failure) {
            KeyReference reference = request.reference();
            List<KeyWaiter> waiting;
            List<FetchedKey> copies = new ArrayList<>();
            Event event = null;
            synchronized (lock) {
                if (!requests.remove(reference, request)) {
                    return;
                }
                waiting = request.takeWaiters();
                switch (Verdict.of(failure)) {
                    case AGAINST_THE_KEY -> {
                        if (forgetMeantBy(reference)) {
                            event = CacheEvent.of(CacheEvent.WITHDRAWN, name(), reference, failure);
                        }
                    }
                    case SERVER_AWAY -> {
                        CachedKey cached = forOutage(reference);
                        if (cached != null) {
                            waiting.forEach(waiter -> copies.add(cached.use()));
                            event = cached.isFresh(clock.instant())
                                    ? CacheEvent.news(CacheEvent.NOT_REFRESHED, name(), cached, failure)
                                    : CacheEvent.news(CacheEvent.USED_OFFLINE, name(), cached, failure);
                        }
                    }
                    case NOTHING -> {
                        CachedKey same = kept.get(reference);
                        if (same != null) {
                            same.endOfflineUse();
                            askAgainAfter(same, bounds.pause(jitter));
                            event = CacheEvent.news(CacheEvent.NOT_REFRESHED, name(), same, failure);
                        }
                    }
                }
            }
            if (event != null) {
                events.report(event);
            }
            if (copies.isEmpty()) {
                waiting.forEach(waiter -> waiter.fail(failure));
            } else {
                give(waiting, copies);
            }
        }

        private static void give(List<KeyWaiter> waiting, List<FetchedKey> copies) {
            for (int i = 0; i < waiting.size(); i++) {
                waiting.get(i).give(copies.get(i));
            }
        }
    }
}
