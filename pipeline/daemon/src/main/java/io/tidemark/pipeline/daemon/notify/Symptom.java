package io.tidemark.pipeline.daemon.notify;

import java.time.Duration;
import java.time.Instant;

/**
 * What one look shows about one thing that can go wrong.
 *
 * @param key names the thing, and stays the same across restarts
 * @param subject says in a few words what is wrong if the thing is bad
 * @param detail the reason and what to do, if the thing is bad
 * @param at when the thing was so. A good state ends only a problem that was last seen before that time
 * @param patience how long the thing must be bad before it is a problem
 */
record Symptom(String key, String subject, State state, String detail, Instant at, Duration patience) {
    enum State {
        GOOD,
        BAD,
        UNKNOWN
    }

    static Symptom unknown(String key, String subject) {
        return new Symptom(key, subject, State.UNKNOWN, "", Instant.MIN, Duration.ZERO);
    }

    Symptom good(Instant time) {
        return new Symptom(key, subject, State.GOOD, "", time, Duration.ZERO);
    }

    Symptom bad(String why, Instant time, Duration wait) {
        return new Symptom(key, subject, State.BAD, why, time, wait);
    }
}
