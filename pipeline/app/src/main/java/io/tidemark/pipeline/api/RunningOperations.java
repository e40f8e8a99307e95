package io.tidemark.pipeline.api;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ClusterHints;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs each operation of one {@link Tidemark} on a thread of its own, and cancels them when that is closed. */
final class RunningOperations {
    private static final Duration CLEAN_UP = Duration.ofSeconds(30);

    private final Disposable.Composite running = Disposables.composite();
    private final Scheduler signals;

    /** @param signals the threads on which subscribers get their events, so that a slow one holds up no work */
    RunningOperations(Scheduler signals) {
        this.signals = signals;
    }

    /** Where an operation puts its events. */
    record Events<T>(FluxSink<T> sink) {
        void next(T event) {
            var unused = sink.next(event);
        }

        boolean areWanted() {
            return sink.requestedFromDownstream() > 0;
        }
    }

    /** @param steps may wait. They emit the events, and end the flux by their return or their exception */
    <T> Flux<T> run(ClusterHints hints, Consumer<Events<T>> steps) {
        return Flux.<T>create(sink -> start(sink, steps))
                .onErrorMap(Exception.class, failure -> TidemarkFailure.of(failure, hints))
                .publishOn(signals, 1)
                .contextWrite(Await::ignoringLateFailures);
    }

    /**
     * Runs an operation that has one result. The subscriber gets the result only after the operation has ended. So it may close Tidemark at once, and
     * no error follows the result.
     */
    <T> Mono<T> value(ClusterHints hints, Supplier<T> steps) {
        // Reactor's single() would call its source empty if the value arrives after a cancellation.
        return this.<T>run(hints, result -> result.next(steps.get())).singleOrEmpty();
    }

    private <T> void start(FluxSink<T> sink, Consumer<Events<T>> steps) {
        Disposable.Swap work = Disposables.swap();
        // A completion would tell the subscriber that its file or its backup is stored.
        Disposable closing = () -> {
            work.dispose();
            sink.error(new UsageError("this Tidemark has been closed", "open the configuration again"));
        };
        var unused = sink.onCancel(work).onDispose(() -> running.remove(closing));
        if (running.add(closing) && !work.isDisposed()) {
            work.update(sequential(() -> {
                        steps.accept(new Events<>(sink));
                        return sink;
                    })
                    .contextWrite(Await::ignoringLateFailures)
                    .subscribe(FluxSink::complete, sink::error));
        }
    }

    /** Blocks until cancelled operations have cleaned up. A cancelled backup holds its lock until then. */
    void awaitCancelled() {
        Await.settle(CLEAN_UP);
    }

    /** Blocks until they have cleaned up. */
    void cancelAll() {
        running.dispose();
        Await.settle(CLEAN_UP);
    }
}
