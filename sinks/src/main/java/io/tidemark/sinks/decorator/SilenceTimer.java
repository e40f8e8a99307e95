package io.tidemark.sinks.decorator;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.scheduler.Scheduler;

/**
 * Measures for one attempt how long the store has been silent. The time during which the store itself waits for the source of
 * the data does not count.
 */
final class SilenceTimer {

    private final Scheduler timer;
    private final AtomicLong last;
    private final AtomicInteger waitedFor = new AtomicInteger();

    SilenceTimer(Scheduler timer) {
        this.timer = timer;
        this.last = new AtomicLong(now());
    }

    void restart() {
        last.set(now());
    }

    /** The store now waits for the source of an upload, or for a page that has its own timer. */
    void waitForSource() {
        waitedFor.incrementAndGet();
        restart();
    }

    void sourceArrived() {
        waitedFor.decrementAndGet();
        restart();
    }

    /** Returns for how many nanoseconds the store has been silent; 0 while it waits for a source. */
    long silentNanos() {
        return waitedFor.get() > 0 ? 0 : now() - last.get();
    }

    private long now() {
        return timer.now(TimeUnit.NANOSECONDS);
    }
}
