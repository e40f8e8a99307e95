package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.keys.TimeMarks;
import java.time.Instant;
import java.util.Optional;

/** Marks that remember nothing. */
final class NoMarks implements TimeMarks {
    @Override
    public Optional<Instant> markedAt(String subject) {
        return Optional.empty();
    }

    @Override
    public boolean mark(String subject) {
        return false;
    }
}
