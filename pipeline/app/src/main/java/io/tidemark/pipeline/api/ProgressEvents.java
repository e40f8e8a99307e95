package io.tidemark.pipeline.api;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.FluxSink;

/** Turns the counts of an operation into events. It leaves events out while the subscriber asks for none, so that they do not pile up. */
final class ProgressEvents implements io.tidemark.pipeline.event.Progress {
    private static final long BETWEEN_NANOS = Duration.ofMillis(200).toNanos();

    private final FluxSink<? super Progress> sink;
    private final AtomicLong done = new AtomicLong();
    private final AtomicBoolean isEmitting = new AtomicBoolean();
    private volatile long due = System.nanoTime();
    private volatile long expected;

    ProgressEvents(FluxSink<? super Progress> sink) {
        this.sink = sink;
    }

    @Override
    public void expect(long bytes) {
        expected = bytes;
    }

    @Override
    public void advance(long bytes) {
        done.addAndGet(bytes);
        if (System.nanoTime() - due >= 0
                && sink.requestedFromDownstream() > 0
                && isEmitting.compareAndSet(false, true)) {
            due = System.nanoTime() + BETWEEN_NANOS;
            long now = done.get();
            sink.next(new Progress(now, Math.max(now, expected)));
            isEmitting.set(false);
        }
    }
}
