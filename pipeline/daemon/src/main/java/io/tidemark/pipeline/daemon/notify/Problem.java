package io.tidemark.pipeline.daemon.notify;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A problem whose end a receiver has not heard of yet.
 *
 * @param since when it began
 * @param seen when it was last known to exist
 * @param told when the receiver last heard of it; null for never
 * @param ended null while it lasts
 */
record Problem(
        String key,
        String subject,
        String detail,
        Instant since,
        Instant seen,
        @Nullable Instant told,
        @Nullable Instant ended) {
    Problem toldAt(Instant now) {
        return new Problem(key, subject, detail, since, seen, now, ended);
    }

    Problem endedAt(Instant now) {
        return new Problem(key, subject, detail, since, seen, told, now);
    }
}
