package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.keys.TimeMarks;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Marks that a test can make older. */
final class Marks implements TimeMarks {
    private final Map<String, Instant> times = new ConcurrentHashMap<>();

    @Override
    public Optional<Instant> markedAt(String subject) {
        return Optional.ofNullable(times.get(subject));
    }

    @Override
    public boolean mark(String subject) {
        times.put(subject, Instant.ofEpochMilli(System.currentTimeMillis()));
        return true;
    }

    @Override
    public void unmark(String subject) {
        times.remove(subject);
    }

    void pass(Duration time) {
        times.replaceAll((subject, then) -> then.minus(time));
    }
}
