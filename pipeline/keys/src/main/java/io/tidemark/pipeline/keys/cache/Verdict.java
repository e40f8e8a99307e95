package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.base.failure.KeysFailed;

/** What a failure means for the cached key. */
enum Verdict {
    AGAINST_THE_KEY,
    SERVER_AWAY,
    NOTHING;

    static Verdict of(Throwable failure) {
        return failure instanceof KeysFailed keys ? of(keys.reason()) : NOTHING;
    }

    private static Verdict of(KeysFailed.Reason reason) {
        return switch (reason) {
            case ABSENT, DENIED, AMBIGUOUS, UNNAMED, WRONG, STATE, LOST -> AGAINST_THE_KEY;
            case UNREACHABLE -> SERVER_AWAY;
            case UNTRUSTED, UNUSABLE -> NOTHING;
        };
    }
}
