package io.tidemark.pipeline.archive.request;

import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * Tells the subscriber of a push when every required repository shows the file. The next file may be stored from then on, while this one still
 * waits for its last check.
 */
public record Visibility(Runnable listener) {

    public Context asContext() {
        return Context.of(Visibility.class, this);
    }

    public static Mono<Void> tell() {
        return Mono.deferContextual(context -> Mono.fromRunnable(
                () -> context.<Visibility>getOrEmpty(Visibility.class).ifPresent(one -> one.listener.run())));
    }
}
