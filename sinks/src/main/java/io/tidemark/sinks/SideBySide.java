package io.tidemark.sinks;

import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.util.concurrent.Queues;

/**
 * Reactor's {@code flatMap} and {@code flatMapSequential} in a form that signals only the {@link FirstFailure}: {@code
 * flux.transform(sideBySide(mapper, 8))}. The build forbids these operators in all other classes.
 */
public final class SideBySide {
    private SideBySide() {}

    /** Subscribes to the publishers of up to {@code concurrency} items at once, and emits their results as they come. */
    public static <T, R> Function<Flux<T>, Flux<R>> sideBySide(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int concurrency) {
        return sideBySide(mapper, concurrency, Queues.XS_BUFFER_SIZE);
    }

    /** @param prefetch how many results each publisher is asked for ahead */
    public static <T, R> Function<Flux<T>, Flux<R>> sideBySide(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int concurrency, int prefetch) {
        return items -> items.<R>flatMap(mapper, concurrency, prefetch).onErrorMap(FirstFailure::of);
    }

    /** Like {@link #sideBySide(Function, int)}, but emits the results in the order of the items. */
    public static <T, R> Function<Flux<T>, Flux<R>> sideBySideInOrder(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int concurrency) {
        return sideBySideInOrder(mapper, concurrency, Queues.XS_BUFFER_SIZE);
    }

    /** @param prefetch how many results each publisher is asked for ahead */
    public static <T, R> Function<Flux<T>, Flux<R>> sideBySideInOrder(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int concurrency, int prefetch) {
        return items ->
                items.<R>flatMapSequential(mapper, concurrency, prefetch).onErrorMap(FirstFailure::of);
    }
}
