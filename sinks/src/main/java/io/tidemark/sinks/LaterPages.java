package io.tidemark.sinks;

import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Lets the reader of a listing watch and repeat single pages. Many pages in a row may have no object to show, as in a bucket with deleted
 * versions. From the objects alone, that looks like a silent store, and a new attempt would have to read all those pages again. The reader puts
 * an instance into the context of its subscription, with this class as the key.
 */
public interface LaterPages {
    /** Returns the answer to a request, which may be subscribed more than once. */
    <T> Mono<T> fetch(Mono<T> request);

    /** A store passes each request of a listing but the first through this method. */
    static <T> Mono<T> page(Supplier<Mono<T>> request) {
        return Mono.deferContextual(context -> context.hasKey(LaterPages.class)
                ? context.get(LaterPages.class).fetch(Mono.defer(request))
                : request.get());
    }
}
