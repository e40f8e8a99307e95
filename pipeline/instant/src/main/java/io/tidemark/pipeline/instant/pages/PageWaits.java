package io.tidemark.pipeline.instant.pages;

import io.tidemark.pipeline.instant.pages.FillerMeans.Urgency;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Knows what the running fetches wait for. A repository that hangs gives no error for minutes. Thread-safe. */
final class PageWaits {
    /** This leaves time to show the cause before a stall has lasted 15 seconds. */
    private static final Duration LONGEST = Duration.ofSeconds(12);

    private final Clock clock;

    // Both are guarded by this object. The oldest fetch comes first.
    private final List<Fetch> running = new ArrayList<>();
    /** When a page has last arrived, or the work has begun. Fetches of one urgency wait for each other, so they are judged together. */
    private final Map<Urgency, Instant> moved = new EnumMap<>(Urgency.class);

    PageWaits(Clock clock) {
        this.clock = clock;
    }

    final class Fetch implements AutoCloseable {
        private final Urgency urgency;
        private @Nullable String repository;
        private int writes;

        private Fetch(Urgency urgency) {
            this.urgency = urgency;
        }

        /** @param name null while only the file system is asked */
        void asks(@Nullable String name) {
            synchronized (PageWaits.this) {
                repository = name;
            }
        }

        void beginsToWrite() {
            synchronized (PageWaits.this) {
                writes++;
            }
        }

        void endsToWrite() {
            synchronized (PageWaits.this) {
                writes--;
                moved.put(urgency, clock.instant());
            }
        }

        @Override
        public void close() {
            synchronized (PageWaits.this) {
                running.remove(this);
            }
        }
    }

    synchronized Fetch begin(Urgency urgency) {
        if (running.stream().noneMatch(fetch -> fetch.urgency == urgency)) {
            moved.put(urgency, clock.instant());
        }
        Fetch fetch = new Fetch(urgency);
        running.add(fetch);
        return fetch;
    }

    /** Returns what the fetches have waited for too long; null if they get on. */
    synchronized @Nullable String stall() {
        Instant now = clock.instant();
        List<Fetch> late = running.stream()
                .filter(fetch ->
                        moved.getOrDefault(fetch.urgency, now).plus(LONGEST).isBefore(now))
                .toList();
        if (late.isEmpty()) {
            return null;
        }
        String time = " for more than " + LONGEST.toSeconds() + " s";
        return late.stream().anyMatch(fetch -> fetch.writes > 0) || late.get(0).repository == null
                ? "the disk has taken no page" + time
                : "repository \"" + late.get(0).repository + "\" has sent no page" + time;
    }
}
