package io.tidemark.pipeline.repository.catalog.pack;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Limits how many ranges are read at the same time, counted from the request until the last byte is written. That limits both
 * requests and memory. Work that holds a turn must not wait for another one. Safe for use by several threads.
 */
public final class ReadingTurns {
    // Both are guarded by this.
    private final Deque<MonoSink<Boolean>> waiting = new ArrayDeque<>();
    private int free;

    public ReadingTurns(int turns) {
        this.free = turns;
    }

    /** Waits for a turn, does the work, and gives the turn back, however the work ends. */
    public <T> Mono<T> during(Supplier<Mono<T>> work) {
        return Mono.usingWhen(turn(), got -> work.get(), got -> Mono.fromRunnable(this::pass));
    }

    private Mono<Boolean> turn() {
        return Mono.create(sink -> {
            synchronized (this) {
                if (free == 0) {
                    waiting.add(sink.onCancel(() -> forget(sink)));
                    return;
                }
                free--;
            }
            sink.success(true);
        });
    }

    private synchronized void forget(MonoSink<Boolean> sink) {
        waiting.remove(sink);
    }

    private void pass() {
        MonoSink<Boolean> next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                free++;
                return;
            }
        }
        next.success(true);
    }
}
