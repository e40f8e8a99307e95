package io.tidemark.pipeline.daemon.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.OptionalDouble;

/** Computes how fast a total has grown recently. One thread at a time. */
final class RecentRate {
    /** Long enough for a server that writes one segment a minute, and short enough to show a change soon. */
    private static final Duration WINDOW = Duration.ofMinutes(10);

    private static final Duration LEAST = Duration.ofSeconds(30);

    private final ArrayDeque<Seen> seen = new ArrayDeque<>();

    private record Seen(Instant at, long total) {}

    /** Adds a total. If it is smaller than the last one, the computation starts again. */
    void add(Instant now, long total) {
        if (!seen.isEmpty()
                && (total < seen.getLast().total()
                        || now.isBefore(seen.getLast().at()))) {
            seen.clear();
        }
        seen.addLast(new Seen(now, total));
        while (seen.size() > 2 && Duration.between(seen.getFirst().at(), now).compareTo(WINDOW) > 0) {
            seen.removeFirst();
        }
    }

    /** Returns empty until there is enough data. */
    OptionalDouble perSecond() {
        if (seen.isEmpty()) {
            return OptionalDouble.empty();
        }
        Duration time = Duration.between(seen.getFirst().at(), seen.getLast().at());
        return time.compareTo(LEAST) < 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((seen.getLast().total() - seen.getFirst().total()) / (time.toMillis() / 1000.0));
    }
}
