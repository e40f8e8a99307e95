package io.tidemark.pipeline.archive.request;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Says where the timeline that a server recovers to has left each of its ancestors. The server must not get an ancestor's WAL from
 * after that point. If a segment is absent, PostgreSQL asks for the one of the parent timeline, and replays all of it: it looks only at where a
 * timeline begins, and not at where the earlier one ends. Source: PostgreSQL 17, {@code XLogFileReadAnyTLI} (xlogrecovery.c).
 *
 * @param followed the timeline of the server. Its own WAL and that of later timelines has no limit
 * @param ends for each ancestor, the first position that belongs to the next timeline
 */
public record BranchPoints(TimelineId followed, NavigableMap<TimelineId, Lsn> ends) {
    public BranchPoints {
        ends = Collections.unmodifiableNavigableMap(new TreeMap<>(ends));
    }

    /** Returns no limit for any timeline. */
    public static BranchPoints none() {
        return new BranchPoints(TimelineId.FIRST, Collections.emptyNavigableMap());
    }

    /**
     * Returns where the WAL in a segment ends for this server, which may be before its start; empty if all of it counts. A history file may also name a
     * timeline that its recovery has never reached. That one ends where its parent was left.
     */
    public Optional<Lsn> endIn(WalFileName file, WalSegmentSize size) {
        return file instanceof WalFileName.Segment segment && segment.timeline().compareTo(followed) < 0
                ? Optional.ofNullable(ends.floorEntry(segment.timeline()))
                        .map(Map.Entry::getValue)
                        .filter(segment.name().end(size)::isAfter)
                : Optional.empty();
    }

    /** Whether a segment begins at or after the branch point of its timeline. */
    public boolean leavesOut(WalFileName file, WalSegmentSize size) {
        return file instanceof WalFileName.Segment segment
                && endIn(file, size)
                        .filter(end -> !end.isAfter(segment.name().start(size)))
                        .isPresent();
    }

    /** Whether an earlier timeline than this one has written the WAL up to a position. */
    public boolean isInherited(TimelineId timeline, Lsn position) {
        return ends.headMap(timeline).values().stream().anyMatch(end -> !end.isBefore(position));
    }
}
