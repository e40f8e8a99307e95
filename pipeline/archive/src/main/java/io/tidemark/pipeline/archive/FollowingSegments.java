package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Predicts which segments PostgreSQL will ask for when it has replayed one. It asks for the next segment on the newest timeline
 * that it recovers to, then on the ancestors of that timeline, down to the timeline that it has read last. Timelines that began
 * later than the segment are left out. PostgreSQL goes by the history files in its pg_wal, and so does this class. Source:
 * PostgreSQL 18, {@code XLogFileReadAnyTLI} (xlogrecovery.c).
 */
final class FollowingSegments {
    private final Path dataDirectory;
    private final WalSegmentSize size;

    FollowingSegments(Origin origin) {
        this.dataDirectory = origin.directory();
        this.size = origin.segmentSize();
    }

    /** @param begin where the timeline began */
    private record Followed(TimelineId timeline, Lsn begin) {}

    /**
     * Returns for each of the next segments the names that it may have, in the order in which PostgreSQL tries them. Blocks.
     *
     * @param replayed the segment that PostgreSQL has got last
     */
    List<List<WalSegmentName>> after(WalSegmentName replayed, int count) {
        List<Followed> path = path(replayed);
        List<List<WalSegmentName>> following = new ArrayList<>();
        WalSegmentName next = replayed;
        for (int i = 0; i < count; i++) {
            next = next.next(size);
            following.add(names(next, path));
        }
        return following;
    }

    /**
     * Returns the timelines from that of the replayed segment to the newest, newest first, with the position where each began.
     */
    private List<Followed> path(WalSegmentName replayed) {
        TimelineId timeline = replayed.timeline();
        Optional<TimelineHistory> newest = LocalHistories.in(dataDirectory).after(timeline).stream()
                .filter(history -> history.endOf(timeline)
                        .filter(end -> !end.isBefore(replayed.start(size)))
                        .isPresent())
                .max(Comparator.comparing(TimelineHistory::timeline));
        List<Followed> path = new ArrayList<>();
        Lsn begin = Lsn.INVALID;
        for (Ancestor ancestor : newest.map(TimelineHistory::ancestors).orElse(List.of())) {
            if (ancestor.timeline().compareTo(timeline) >= 0) {
                path.add(new Followed(ancestor.timeline(), begin));
            }
            begin = ancestor.end();
        }
        path.add(new Followed(newest.map(TimelineHistory::timeline).orElse(timeline), begin));
        Collections.reverse(path);
        return path;
    }

    private List<WalSegmentName> names(WalSegmentName segment, List<Followed> path) {
        return path.stream()
                .filter(timeline -> timeline.begin().isBefore(segment.end(size)))
                .map(timeline -> segment.withTimeline(timeline.timeline()))
                .toList();
    }
}
