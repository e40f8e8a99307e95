package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts that say how a segment ended, and so up to which time the WAL through this segment has every commit. The time of
 * archiving does not tell that: archiving may be hours late, and the commits since then are in later segments.
 */
public final class SegmentEnding {
    private static final String FULL = "full";
    private static final String SWITCHED = "switched";

    private SegmentEnding() {}

    /** Adds that the segment was written to its last byte. The next commit may be older than the file. */
    public static Facts full(Facts facts) {
        return facts.with(FULL, 1);
    }

    /** Adds when the server ended the segment early, as for {@code pg_switch_wal()} and {@code archive_timeout}. */
    public static Facts switched(Facts facts, Instant time) {
        return facts.with(SWITCHED, UtcTime.format(time));
    }

    /**
     * Returns a time before which nothing was committed in a later segment. Empty if this segment does not tell. For a segment
     * without these facts it is the time of archiving.
     */
    public static Optional<Instant> completeUntil(Facts facts) {
        Optional<Instant> ended = facts.whole(FULL).isPresent()
                        || facts.kind().equals(StreamedSegments.KIND)
                        || facts.json().has("partial")
                ? Optional.empty()
                : facts.text(SWITCHED).or(() -> facts.text("written")).map(UtcTime::parse);
        return Stream.concat(ended.stream(), LogFactsField.atLeast(facts).flatMap(LogFacts::latestTime).stream())
                .max(Comparator.naturalOrder());
    }
}
