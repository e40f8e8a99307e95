package io.tidemark.pipeline.repository.catalog.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The timelines that recovery goes along, from the first one to the one that it ends on. A path has one leg for each timeline,
 * oldest first.
 */
public record TimelinePath(List<Leg> legs) {

    /**
     * The part of the path on one timeline.
     *
     * @param begin the first position that belongs to this timeline
     * @param end where the path goes over to the next timeline; null for the last leg
     */
    public record Leg(
            TimelineId timeline, Lsn begin, @Nullable Lsn end) {
        boolean holds(Lsn lsn) {
            return !lsn.isBefore(begin) && (end == null || !lsn.isAfter(end));
        }
    }

    public TimelinePath {
        legs = List.copyOf(legs);
    }

    public static TimelinePath of(TimelineHistory history) {
        List<Leg> legs = new ArrayList<>();
        Lsn begin = Lsn.INVALID;
        for (TimelineHistory.Ancestor ancestor : history.ancestors()) {
            legs.add(new Leg(ancestor.timeline(), begin, ancestor.end()));
            begin = ancestor.end();
        }
        legs.add(new Leg(history.timeline(), begin, null));
        return new TimelinePath(legs);
    }

    /** Returns the path as a history file describes it. */
    public TimelineHistory history() {
        List<TimelineHistory.Ancestor> ancestors = new ArrayList<>();
        for (Leg leg : legs) {
            Lsn end = leg.end();
            if (end != null) {
                ancestors.add(new TimelineHistory.Ancestor(leg.timeline(), end));
            }
        }
        return new TimelineHistory(timeline(), ancestors);
    }

    public TimelineId timeline() {
        return legs.get(legs.size() - 1).timeline();
    }

    /** Returns whether a position is on the path. The position of a switch belongs to both timelines. */
    public boolean contains(WalLocation location) {
        return leg(location.timeline()).filter(leg -> leg.holds(location.lsn())).isPresent();
    }

    /** Returns whether a backup ends on the path, so that recovery can begin with it. */
    public boolean contains(Header backup) {
        return contains(new WalLocation(backup.timeline(), backup.stop().lsn()));
    }

    public Optional<Leg> leg(TimelineId timeline) {
        return legs.stream().filter(leg -> leg.timeline().equals(timeline)).findFirst();
    }

    /** Returns the first timeline on the path that is newer than the given one. */
    public Optional<TimelineId> after(TimelineId timeline) {
        return legs.stream()
                .map(Leg::timeline)
                .filter(one -> one.compareTo(timeline) > 0)
                .findFirst();
    }

    /** Returns the timeline that the WAL at a position belongs to. */
    public TimelineId timelineAt(Lsn lsn) {
        TimelineId found = legs.get(0).timeline();
        for (Leg leg : legs) {
            if (!lsn.isBefore(leg.begin())) {
                found = leg.timeline();
            }
        }
        return found;
    }

    /**
     * Returns the name of the segment that recovery reads for a position. If the path changes to a new timeline within a
     * segment, recovery reads the file of the new timeline, which begins with a copy of the old one's bytes. Source: PostgreSQL
     * 17, {@code XLogFileReadAnyTLI} (xlogrecovery.c).
     */
    public WalSegmentName segmentAt(Lsn lsn, WalSegmentSize size) {
        return WalSegmentName.of(timelineAt(lsn.alignedDown(size.bytes()).plus(size.bytes() - 1L)), lsn, size);
    }

    /**
     * Returns the stored WAL on this path, with one span for each timeline, oldest first. The first segment of a timeline repeats what
     * its parent wrote into the same segment, so the parent's copy is included only if that segment is not stored.
     *
     * @param archived the first and the last stored segment of each timeline
     */
    public List<LogSpan> stored(Map<TimelineId, LogSpan> archived, WalSegmentSize size) {
        List<LogSpan> path = new ArrayList<>();
        Lsn begun = LogSpan.END;
        for (int i = legs.size() - 1; i >= 0; i--) {
            LogSpan span = archived.get(legs.get(i).timeline());
            Lsn left = legs.get(i).end();
            if (span == null) {
                continue;
            }
            if (left != null) {
                Lsn end = begun.isBefore(left) ? begun : left;
                if (!span.first().start(size).isBefore(end)) {
                    continue;
                }
                WalSegmentName last = WalSegmentName.of(span.timeline(), end.plus(-1), size);
                span = span.last().compareTo(last) <= 0 ? span : new LogSpan(span.first(), last);
            }
            path.add(span);
            begun = span.first().start(size);
        }
        Collections.reverse(path);
        return path;
    }

    /** Returns a text such as {@code 1 to 0/3000148, then 2}. */
    @Override
    public String toString() {
        return legs.stream()
                .map(leg -> leg.timeline().number() + (leg.end() == null ? "" : " to " + leg.end()))
                .collect(Collectors.joining(", then "));
    }
}
