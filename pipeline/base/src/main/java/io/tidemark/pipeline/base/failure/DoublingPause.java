package io.tidemark.pipeline.base.failure;

import java.time.Duration;

/**
 * Says how long to wait before the next try. The pause doubles with each failure in a row.
 *
 * @param first the pause after the first failure
 * @param longest the limit for every pause, also for the first
 */
public record DoublingPause(Duration first, Duration longest) {
    /** Returns the pause after this many failures in a row. */
    public Duration after(int failures) {
        Duration pause = first;
        for (int doubled = 1; doubled < failures && pause.compareTo(longest) < 0; doubled++) {
            pause = pause.plus(pause);
        }
        return pause.compareTo(longest) < 0 ? pause : longest;
    }
}
