package io.tidemark.pipeline.base.control;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/**
 * Runs a few independent steps at the same time, and ends as if they had run one after the other. A failure is signalled when all earlier
 * steps have succeeded, and cancels only the later ones. So the error that a user sees does not depend on which answer comes first.
 */
public final class Together {
    private Together() {}

    /** Emits the values in the order of the steps. */
    public static <T> Flux<T> together(List<Mono<T>> steps) {
        return Flux.fromIterable(steps)
                .transform(sideBySideInOrder(Mono::materialize, Math.max(1, steps.size())))
                .filter((Signal<T> signal) -> !signal.isOnComplete())
                .dematerialize();
    }

    /** Ignores the values. */
    public static Mono<Void> together(Mono<?>... steps) {
        return together(Stream.of(steps).map(Mono::then).toList()).then();
    }

    /** Emits the value of the second step, when both have succeeded. */
    public static <T> Mono<T> alongside(Mono<?> first, Mono<T> second) {
        return together(List.of(first.then(Mono.<T>empty()), second)).singleOrEmpty();
    }
}
