package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.Limits;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreCapabilities.Durability;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.decorator.Meter;
import io.tidemark.sinks.decorator.MeteredStore;
import io.tidemark.sinks.decorator.RetryListener;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.decorator.RetryingStore;
import io.tidemark.sinks.decorator.StoreOperation;
import io.tidemark.sinks.decorator.Throttle;
import io.tidemark.sinks.decorator.ThrottledStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Adds to each store of a process the limits that all of them share, retries, and counters. Only stores behind a network are
 * tried again: if an operation fails in a directory, it fails until a person does something.
 */
final class StoreFlow {
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final RetryPolicy policy;
    private final SecureRandom random;
    private final EventLog events;
    private final Scheduler timer;
    private final @Nullable Throttle upload;
    private final @Nullable Throttle download;
    private final Map<String, ObjectStore> stores = new LinkedHashMap<>();
    private final Map<String, Meter> meters = new LinkedHashMap<>();

    /** @param deadline time limit for one operation on one store */
    StoreFlow(Limits limits, Duration deadline, SecureRandom random, Scheduler timer, EventLog events) {
        this.policy = RetryPolicy.within(deadline);
        this.random = random;
        this.timer = timer;
        this.events = events;
        this.upload = throttle(limits.upload());
        this.download = throttle(limits.download());
    }

    /**
     * Returns the store with these additions. It is the same object each time for one repository and cluster, since its users
     * share the limits.
     */
    ObjectStore around(String repository, String cluster, ObjectStore store) {
        String root = repository + "/" + cluster;
        ObjectStore known = stores.get(root);
        if (known == null) {
            known = made(repository, store);
            stores.put(root, known);
        }
        return known;
    }

    /** Returns the counters by the names of the repositories. */
    Map<String, Meter> meters() {
        return Collections.unmodifiableMap(meters);
    }

    private ObjectStore made(String repository, ObjectStore store) {
        Meter meter = meters.computeIfAbsent(repository, name -> new Meter());
        ObjectStore counted = new MeteredStore(store, meter);
        ObjectStore patient = store.capabilities().durability() == Durability.SERVICE
                ? new RetryingStore(counted, policy, random, timer, told(repository, meter))
                : counted;
        return upload == null && download == null ? patient : new ThrottledStore(patient, upload, download);
    }

    /** Many requests fail at once while a store is away. All are counted, but the log gets only one of them in a minute. */
    private RetryListener told(String repository, Meter meter) {
        AtomicLong quietUntil = new AtomicLong(Long.MIN_VALUE);
        return new RetryListener() {
            @Override
            public void retried(StoreOperation operation, StoreException why, Duration pause) {
                meter.retried(operation, why, pause);
                long now = timer.now(TimeUnit.NANOSECONDS);
                long until = quietUntil.get();
                if (now >= until && quietUntil.compareAndSet(until, now + QUIET.toNanos())) {
                    events.report(Event.of(StoreEvent.TRIED_AGAIN)
                            .with("repository", repository)
                            .with("why", SystemWords.of(why))
                            .with("pause", pause.toMillis() + "ms"));
                }
            }

            @Override
            public void reconnected(StoreOperation operation, StoreException why, Duration pause) {
                meter.retried(operation, why, pause);
            }
        };
    }

    private @Nullable Throttle throttle(@Nullable Long bytesPerSecond) {
        return bytesPerSecond == null ? null : new Throttle(bytesPerSecond, timer);
    }
}
