package io.tidemark.pipeline.daemon.notify;

import java.time.Duration;
import java.time.Instant;

/** The pause after a failed call. It doubles with each further failure, so that a receiver that is away does not fill the log. */
final class Pause {
    private static final int FIRST_SECONDS = 10;
    private static final int LONGEST_SECONDS = 900;

    private int failures;
    private Instant since = Instant.EPOCH;

    boolean isOver(Instant now) {
        return failures == 0
                || Duration.between(since, now).abs().toSeconds()
                        >= Math.min(LONGEST_SECONDS, FIRST_SECONDS << Math.min(failures - 1, 10));
    }

    void failed(Instant now) {
        failures++;
        since = now;
    }

    void end() {
        failures = 0;
    }
}
