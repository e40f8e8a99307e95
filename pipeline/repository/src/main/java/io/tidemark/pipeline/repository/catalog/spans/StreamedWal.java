package io.tidemark.pipeline.repository.catalog.spans;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Which WAL the streamed pieces of one system hold, by their names alone. Pieces that touch each other are kept as one range, so
 * memory grows only with the holes. Not thread-safe.
 */
public final class StreamedWal {
    /** For each timeline, the end of each range by its start. */
    private final Map<TimelineId, NavigableMap<Lsn, Lsn>> ranges = new TreeMap<>();

    /**
     * What the pieces hold of a segment.
     *
     * @param end up to here they cover it from its first byte
     * @param hasHole whether there are more pieces of it behind {@code end}
     */
    public record Part(WalSegmentName segment, Lsn end, boolean hasHole) {}

    /** Adds a piece. Pieces must come in the order of their names. */
    public void add(StreamPiece piece) {
        add(piece.timeline(), piece.start(), piece.end());
    }

    /** Returns what this listing and another one have found together. */
    public StreamedWal and(StreamedWal other) {
        Map<TimelineId, NavigableMap<Lsn, Lsn>> all = new TreeMap<>();
        for (StreamedWal one : List.of(this, other)) {
            one.ranges.forEach((timeline, own) ->
                    own.forEach((start, end) -> all.computeIfAbsent(timeline, any -> new TreeMap<>())
                            .merge(start, end, BinaryOperator.maxBy(Lsn::compareTo))));
        }
        StreamedWal both = new StreamedWal();
        all.forEach((timeline, own) -> own.forEach((start, end) -> both.add(timeline, start, end)));
        return both;
    }

    /** Returns a copy without the WAL from these segments on. Other timelines stay whole. */
    public StreamedWal before(List<WalSegmentName> ends, WalSegmentSize size) {
        StreamedWal older = new StreamedWal();
        ranges.forEach((timeline, own) -> {
            Lsn limit = ends.stream()
                    .filter(end -> end.timeline().equals(timeline))
                    .map(end -> end.start(size))
                    .findFirst()
                    .orElse(LogSpan.END);
            own.headMap(limit).forEach((start, end) -> older.add(timeline, start, end.isAfter(limit) ? limit : end));
        });
        return older;
    }

    private void add(TimelineId timeline, Lsn start, Lsn end) {
        NavigableMap<Lsn, Lsn> own = ranges.computeIfAbsent(timeline, any -> new TreeMap<>());
        Map.Entry<Lsn, Lsn> last = own.lastEntry();
        if (last == null || last.getValue().isBefore(start)) {
            own.put(start, end);
        } else if (last.getValue().isBefore(end)) {
            own.put(last.getKey(), end);
        }
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the highest position that any piece has; empty if there are no pieces. */
    public Optional<Lsn> end() {
        return ranges.values().stream().flatMap(own -> own.values().stream()).max(Comparator.naturalOrder());
    }

    /** Does the same for one timeline; 0/0 if it has no pieces. */
    public Lsn end(TimelineId timeline) {
        NavigableMap<Lsn, Lsn> own = ranges.get(timeline);
        return own == null ? Lsn.INVALID : own.lastEntry().getValue();
    }

    public boolean isSameAs(StreamedWal other) {
        return ranges.equals(other.ranges);
    }

    /** Whether something is missing between the pieces of a timeline. */
    public boolean hasHoles() {
        return ranges.values().stream().anyMatch(own -> own.size() > 1);
    }

    /** Returns up to where the pieces cover a segment from its first byte; the segment's start if they do not have that byte. */
    public Lsn endIn(WalSegmentName segment, WalSegmentSize size) {
        Map.Entry<Lsn, Lsn> range = ranges.getOrDefault(segment.timeline(), Collections.emptyNavigableMap())
                .floorEntry(segment.start(size));
        return range == null || range.getValue().isBefore(segment.start(size))
                ? segment.start(size)
                : Collections.min(List.of(range.getValue(), segment.end(size)));
    }

    /**
     * Returns the segments that only the pieces hold, ascending. As in {@link StreamedSegments#cover}, the first segment of a timeline
     * may come from the pieces of its parent.
     *
     * @param isArchived whether the repository has a segment under its normal name
     */
    public List<Part> parts(
            WalSegmentSize size, Predicate<WalSegmentName> isArchived, Collection<TimelineHistory> histories) {
        NavigableMap<WalSegmentName, Part> parts = new TreeMap<>();
        ranges.forEach((timeline, own) -> own.forEach((start, end) -> {
            for (Lsn at = start.alignedDown(size.bytes()); at.isBefore(end); at = at.plus(size.bytes())) {
                WalSegmentName segment = WalSegmentName.of(timeline, at, size);
                if (!isArchived.test(segment)) {
                    parts.put(segment, new Part(segment, endIn(segment, size), start.isAfter(at)));
                }
            }
        }));
        histories.stream()
                .sorted(Comparator.comparing(TimelineHistory::timeline))
                .forEach(history -> history.ancestors().stream()
                        .reduce((older, newer) -> newer)
                        .ifPresent(parent -> {
                            WalSegmentName first = WalSegmentName.of(history.timeline(), parent.end(), size);
                            Part shared = parts.get(first.withTimeline(parent.timeline()));
                            if (shared != null
                                    && parent.end().isAfter(first.start(size))
                                    && !shared.end().isBefore(parent.end())
                                    && !isArchived.test(first)) {
                                parts.putIfAbsent(first, new Part(first, parent.end(), /* hasHole= */ false));
                            }
                        }));
        return List.copyOf(parts.values());
    }

    /**
     * Adds the segments that only the pieces hold to those that a recovery can read. Recovery ends in an unfinished segment. So such a
     * segment counts only if nothing shows that its timeline went on; otherwise it is a gap.
     *
     * @param stored the history files in the repository. Only they let it put a segment together from the pieces of the parent timeline
     * @param histories these, and all others that are known
     */
    public void addTo(
            SegmentRuns wal,
            WalSegmentSize size,
            Predicate<WalSegmentName> isArchived,
            Collection<TimelineHistory> stored,
            Collection<TimelineHistory> histories) {
        List<Part> parts = parts(size, isArchived, stored);
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            WalSegmentName segment = part.segment();
            if (wal.contains(segment)) {
                continue;
            }
            boolean wentOn = part.hasHole()
                    || i + 1 < parts.size()
                            && parts.get(i + 1).segment().timeline().equals(segment.timeline())
                    || wal.from(segment).isPresent()
                    || histories.stream()
                            .flatMap(history -> history.endOf(segment.timeline()).stream())
                            .anyMatch(left -> !left.isBefore(segment.end(size)));
            if (part.end().equals(segment.end(size))) {
                wal.add(segment, size.bytes());
            } else if (wentOn) {
                wal.addBroken(segment);
            } else {
                wal.addUnfinished(segment, part.end(), part.end().distanceFrom(segment.start(size)));
            }
        }
    }

    /** Whether the pieces of any timeline have WAL between these positions. */
    public boolean touches(Lsn start, Lsn end) {
        return ranges.values().stream()
                .map(own -> own.lowerEntry(end))
                .anyMatch(range -> range != null && range.getValue().isAfter(start));
    }
}
