package io.tidemark.pipeline.repository.catalog.testing;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** Archived WAL and history files, by numbers. Segments have 16 MiB, so segment 3 begins at 0/3000000. */
public final class Wal {
    public static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;

    private final SegmentRuns runs = new SegmentRuns();
    private final Map<TimelineId, StoredHistory> histories = new HashMap<>();
    private final TreeSet<TimelineId> backedUp = new TreeSet<>();

    public static TimelineId timeline(int number) {
        return new TimelineId(number);
    }

    public static WalSegmentName segment(int timeline, long number) {
        return WalSegmentName.of(timeline(timeline), new Lsn(number << 24), SIZE);
    }

    public Wal has(int timeline, long first, long last) {
        for (long number = first; number <= last; number++) {
            runs.add(segment(timeline, number), 100);
        }
        return this;
    }

    /** Adds a history file with its whole text, such as {@code 1\t0/5000100\twhy}. */
    public Wal history(int timeline, String begun, String text) {
        histories.put(
                timeline(timeline),
                new StoredHistory(TimelineHistory.parse(timeline(timeline), text), Instant.parse(begun)));
        return this;
    }

    public Wal backedUp(int timeline) {
        backedUp.add(timeline(timeline));
        return this;
    }

    public Timelines timelines() {
        return new Timelines(histories, runs, backedUp, SIZE);
    }

    public WalReach reach(int timeline, String from) {
        return timelines().reach(timelines().path(timeline(timeline)).orElseThrow(), Lsn.parse(from));
    }
}
