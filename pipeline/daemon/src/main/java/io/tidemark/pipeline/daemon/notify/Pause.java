package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.failure.DoublingPause;
import java.time.Duration;
import java.time.Instant;

/** The pause after a failed call. It doubles with each further failure, so that a receiver that is away does not fill the log. */
final class Pause {
    private static final DoublingPause LENGTH = new DoublingPause(Duration.ofSeconds(10), Duration.ofMinutes(15));

    private int failures;
    private Instant since = Instant.EPOCH;

    boolean isOver(Instant now) {
        return failures == 0 || Duration.between(since, now).abs().compareTo(LENGTH.after(failures)) >= 0;
    }

    void failed(Instant now) {
        failures++;
        since = now;
    }

    void end() {
        failures = 0;
    }
}
