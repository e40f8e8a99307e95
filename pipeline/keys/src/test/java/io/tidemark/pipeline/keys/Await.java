package io.tidemark.pipeline.keys;

import static java.util.Objects.requireNonNull;

import reactor.core.publisher.Mono;

/** Blocks until a result is there. Only tests and Main may do this. */
public final class Await {
    private Await() {}

    /** Returns the value. Fails the test if there is none. */
    public static <T> T one(Mono<T> mono) {
        return requireNonNull(mono.block(), "empty");
    }
}
