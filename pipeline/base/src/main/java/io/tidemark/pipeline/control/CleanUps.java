package io.tidemark.pipeline.control;

import io.tidemark.pipeline.failure.DeadlinePassed;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * Lets sequential code wait for the clean-up of a flow that it has cancelled. Reactor begins such a clean-up and does not wait for it. So
 * the caller would close the keys and end the threads that the clean-up still needs.
 */
public final class CleanUps {
    private final Queue<Mono<Void>> ends = new ConcurrentLinkedQueue<>();

    private CleanUps() {}

    /** Marks a clean-up of {@code usingWhen} as one that {@link #awaitWithCleanUps} waits for. */
    public static Mono<Void> awaited(Mono<Void> cleanUp) {
        return Mono.deferContextual(context -> {
            Sinks.Empty<Void> ended = Sinks.empty();
            context.<CleanUps>getOrEmpty(CleanUps.class).ifPresent(all -> all.ends.add(ended.asMono()));
            return cleanUp.doFinally(how -> {
                var unused = ended.tryEmitEmpty();
            });
        });
    }

    /**
     * Does what {@link Await#await} does. After a cancellation, it also waits for the flow's marked clean-ups.
     *
     * @param limit how long it waits for them
     */
    public static <T> T awaitWithCleanUps(Duration limit, Mono<T> work) {
        CleanUps all = new CleanUps();
        try {
            return Await.await(work.contextWrite(Context.of(CleanUps.class, all)));
        } catch (Await.Cancellation cancellation) {
            try {
                Await.awaitCleanUp(limit, Mono.when(all.ends));
            } catch (DeadlinePassed late) {
                cancellation.addSuppressed(late);
            }
            throw cancellation;
        }
    }
}
