package io.tidemark.pipeline.check.probe;

import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import java.time.Duration;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * Examines one thing that archiving, backup or restore needs. A probe has a thread of its own, so it may wait and read files.
 *
 * <p>An error needs no handling here: {@code CheckRun} turns it into a finding. If a probe creates something for a test, it removes that
 * again, also when it is cancelled.
 */
@FunctionalInterface
public interface Probe {
    void examine(ProbeReport report);

    /** Returns a fact; empty if it is missing or asking for it failed. Another probe reports the reason. */
    static <T> Optional<T> known(Mono<T> asked) {
        return awaitOptional(asked.onErrorComplete());
    }

    /** Waits for a clean-up, even after a cancellation. It needs no limit of its own: the report ends at the deadline of the check. */
    static void cleanUp(Publisher<?> work) {
        awaitCleanUp(Duration.ofDays(365), work);
    }
}
