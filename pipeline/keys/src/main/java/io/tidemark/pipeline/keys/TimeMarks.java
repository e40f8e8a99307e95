package io.tidemark.pipeline.keys;

import java.time.Instant;
import java.util.Optional;

/** Remembers on this host when something happened last. The methods block, and never fail. */
public interface TimeMarks {

    /** Returns when a mark was set last; empty if it is not set, or cannot be read. */
    Optional<Instant> markedAt(String subject);

    /** Sets a mark to the present time, and returns whether that was possible. */
    boolean mark(String subject);
}
