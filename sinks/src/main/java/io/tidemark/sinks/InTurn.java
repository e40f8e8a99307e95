package io.tidemark.sinks;

import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reactor's {@code concatMap} in a safe form: {@code flux.transform(inTurn(mapper))}. The build forbids the operator in
 * all other classes.
 *
 * <p>{@code concatMap} takes a short cut for an inner publisher that is a {@code Callable}, such as {@code Mono.just}.
 * If a request comes from another thread at that moment, it emits one item twice and drops the next
 * (https://github.com/reactor/reactor-core/issues/4406). On cancellation it also discards an item that it has already
 * emitted. This class hides what the inner publisher is, so the short cut is never taken. {@code flatMap}, {@code
 * flatMapSequential} and {@code concatMapIterable} do not share that code.
 *
 * <p>Of several failures, only the {@link FirstFailure} is signalled.
 */
public final class InTurn {
    private InTurn() {}

    /** Subscribes to the publisher of each item after the one before has ended. Asks for no item ahead. */
    public static <T, R> Function<Flux<T>, Flux<R>> inTurn(
            Function<? super T, ? extends Publisher<? extends R>> mapper) {
        return inTurn(mapper, 0);
    }

    /** @param prefetch how many items are asked for ahead */
    public static <T, R> Function<Flux<T>, Flux<R>> inTurn(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int prefetch) {
        return items ->
                items.<R>concatMap(item -> hidden(mapper.apply(item)), prefetch).onErrorMap(FirstFailure::of);
    }

    /** Like {@link #inTurn(Function, int)}, but goes on after a failure and reports the first one at the end. */
    public static <T, R> Function<Flux<T>, Flux<R>> inTurnDelayError(
            Function<? super T, ? extends Publisher<? extends R>> mapper, int prefetch) {
        return items -> items.<R>concatMapDelayError(item -> hidden(mapper.apply(item)), prefetch)
                .onErrorMap(FirstFailure::of);
    }

    private static <R> Publisher<R> hidden(Publisher<R> inner) {
        return inner instanceof Mono<R> one ? one.hide() : Flux.from(inner).hide();
    }
}
