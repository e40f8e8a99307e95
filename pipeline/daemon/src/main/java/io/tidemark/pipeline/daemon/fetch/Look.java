package io.tidemark.pipeline.daemon.fetch;

import io.tidemark.pipeline.archive.HeldSegment;
import io.tidemark.pipeline.runtime.MemoryBudget.Lease;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * One segment that was fetched ahead, or is on its way. Close it when the segment was delivered or is not wanted any more: then its
 * memory is free.
 */
final class Look implements AutoCloseable {
    /** A cancelled look may still fail. That concerns nobody, so it must not appear in the log as a lost error. */
    private static final Context WITHOUT_LATE_ERRORS =
            Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>) late -> {});

    private final Lease memory;
    private final Disposable.Swap running = Disposables.swap();
    /** An unsafe sink, since a subscriber may close this look on another thread while the sink is being completed. */
    private final Sinks.Empty<Void> over = Sinks.unsafe().empty();

    private @Nullable HeldSegment held;
    private boolean closed;

    /** How fetching has ended. */
    enum Outcome {
        HELD,
        NOT_FOUND
    }

    /** @param memory for the segment, given */
    Look(Lease memory) {
        this.memory = memory;
    }

    /**
     * Begins to fetch.
     *
     * @param fetching never fails; empty if the segment was not found
     * @param ended called once, unless this look is closed before
     */
    void start(Mono<HeldSegment> fetching, Consumer<Outcome> ended) {
        running.update(fetching.map(this::kept)
                .defaultIfEmpty(Outcome.NOT_FOUND)
                .contextWrite(WITHOUT_LATE_ERRORS)
                .subscribe(outcome -> {
                    end();
                    ended.accept(outcome);
                }));
    }

    private Outcome kept(HeldSegment whole) {
        if (whole.isWritten()) {
            memory.close();
        }
        synchronized (this) {
            if (closed) {
                whole.close();
            } else {
                held = whole;
            }
        }
        return Outcome.HELD;
    }

    private void end() {
        var unused = over.tryEmitEmpty();
    }

    /** Returns the segment as soon as it is there, lent until this look is closed; empty if it was not found. */
    Mono<HeldSegment> held() {
        return over.asMono().then(Mono.fromSupplier(this::whole));
    }

    private synchronized @Nullable HeldSegment whole() {
        return held;
    }

    @Override
    public void close() {
        running.dispose();
        HeldSegment left;
        synchronized (this) {
            closed = true;
            left = held;
            held = null;
        }
        if (left != null) {
            left.close();
        }
        end();
        memory.close();
    }
}
