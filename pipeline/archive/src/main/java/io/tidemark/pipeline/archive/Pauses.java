package io.tidemark.pipeline.archive;

import java.time.Duration;

/** The pauses between the rounds in which archive-get asks again. They double, up to a limit. */
final class Pauses {
    private static final long FIRST_MILLIS = 500;
    private static final long LONGEST_MILLIS = 5000;

    private Pauses() {}

    /** @param round 0 for the first one */
    static Duration after(int round) {
        return Duration.ofMillis(Math.min(LONGEST_MILLIS, FIRST_MILLIS << Math.min(round, 10)));
    }
}
