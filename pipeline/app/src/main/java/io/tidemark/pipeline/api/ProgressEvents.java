package io.tidemark.pipeline.api;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Turns the counts of an operation into events. It leaves events out while the subscriber asks for none, so that they do not pile up. */
final class ProgressEvents implements io.tidemark.pipeline.base.event.Progress {
    private static final long LEAST_STEP_BYTES = 1 << 20;
    private static final int MOST_STEPS = 1000;

    private final RunningOperations.Events<? super Progress> events;
    private final AtomicLong done = new AtomicLong();
    private final AtomicBoolean isEmitting = new AtomicBoolean();
    private volatile long due;
    private volatile long expected;

    ProgressEvents(RunningOperations.Events<? super Progress> events) {
        this.events = events;
    }

    @Override
    public void expect(long bytes) {
        expected = bytes;
    }

    @Override
    public void advance(long bytes) {
        if (done.addAndGet(bytes) >= due && events.areWanted() && isEmitting.compareAndSet(false, true)) {
            long now = done.get();
            due = now + Math.max(LEAST_STEP_BYTES, expected / MOST_STEPS);
            events.next(new Progress(now, expected == 0 ? 0 : Math.max(now, expected)));
            isEmitting.set(false);
        }
    }
}
