package io.tidemark.pipeline.repository.catalog.spans;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A set of WAL segments of any timelines, kept as runs without a gap. The segment size is not known while names are listed, so a run ends at the
 * latest where the middle digits of the name change. Memory therefore grows with the gaps and with every 4 GiB of WAL, and not with every segment.
 * Not thread-safe.
 */
public final class SegmentRuns {
    private final NavigableMap<WalSegmentName, Run> byFirst = new TreeMap<>();

    /** Where the WAL ends in the unfinished last segments of timelines. */
    private final Map<WalSegmentName, Lsn> unfinished = new HashMap<>();

    private final NavigableSet<WalSegmentName> broken = new TreeSet<>();
    private final NavigableSet<WalSegmentName> breaks = new TreeSet<>();

    /** @param storedBytes the size of all objects together */
    public record Run(WalSegmentName first, WalSegmentName last, long storedBytes) {
        public long count() {
            return Integer.toUnsignedLong(last.segment() - first.segment()) + 1;
        }

        private boolean takes(WalSegmentName next) {
            return next.equals(step(last, 1));
        }

        /** Returns a part of the run, as if all its objects had the same size. */
        public Run part(WalSegmentName from, WalSegmentName to) {
            long part = new Run(from, to, 0).count();
            return new Run(from, to, part == count() ? storedBytes : Math.round((double) storedBytes / count() * part));
        }
    }

    private static WalSegmentName step(WalSegmentName segment, int by) {
        return new WalSegmentName(segment.timeline(), segment.log(), segment.segment() + by);
    }

    /** Returns the set of these segments, which may come in any order and more than once. */
    public static SegmentRuns of(Stream<WalSegmentName> segments) {
        SegmentRuns runs = new SegmentRuns();
        segments.forEach(segment -> runs.add(segment, 0));
        return runs;
    }

    public SegmentRuns copy() {
        SegmentRuns copy = new SegmentRuns();
        copy.byFirst.putAll(byFirst);
        copy.unfinished.putAll(unfinished);
        copy.broken.addAll(broken);
        copy.breaks.addAll(breaks);
        return copy;
    }

    /** Adds a segment, in any order. A name that comes twice, for two forms of one file, counts once, but with the size of both. */
    public void add(WalSegmentName segment, long storedBytes) {
        Run before = Optional.ofNullable(byFirst.floorEntry(segment))
                .map(Map.Entry::getValue)
                .orElse(null);
        Run made = new Run(segment, segment, storedBytes);
        if (before != null && (contains(segment) || before.takes(segment))) {
            made = new Run(
                    before.first(),
                    before.takes(segment) ? segment : before.last(),
                    before.storedBytes() + storedBytes);
        }
        var after = byFirst.higherEntry(made.last());
        if (after != null && made.takes(after.getKey())) {
            byFirst.remove(after.getKey());
            made = new Run(
                    made.first(),
                    after.getValue().last(),
                    made.storedBytes() + after.getValue().storedBytes());
        }
        put(made);
    }

    /** Adds the segments of a span that another set has. */
    public void take(SegmentRuns other, LogSpan span) {
        for (Run run : other.within(span)) {
            if (count(new LogSpan(run.first(), run.last())) == 0
                    && !contains(step(run.first(), -1))
                    && !contains(step(run.last(), 1))) {
                put(run);
            } else {
                IntStream.range(0, (int) run.count()).forEach(i -> add(step(run.first(), i), 0));
            }
        }
    }

    /** Adds the last segment of a timeline, of which only the beginning is stored. */
    public void addUnfinished(WalSegmentName segment, Lsn end, long storedBytes) {
        add(segment, storedBytes);
        unfinished.put(segment, end);
    }

    /** Returns where an unfinished segment ends; empty for other segments. */
    public Optional<Lsn> unfinishedEnd(WalSegmentName segment) {
        return Optional.ofNullable(unfinished.get(segment));
    }

    /** Returns all unfinished segments, each with its end. */
    public Map<WalSegmentName, Lsn> unfinished() {
        return Collections.unmodifiableMap(unfinished);
    }

    /** Notes a segment that is not in the set, although it is known to have been written. */
    public void addBroken(WalSegmentName segment) {
        remove(segment);
        unfinished.remove(segment);
        broken.add(segment);
    }

    public NavigableSet<WalSegmentName> broken() {
        return Collections.unmodifiableNavigableSet(broken);
    }

    /** Notes that a segment does not continue the one before it. A recovery can begin in it, but none gets into it. */
    public void addBreak(WalSegmentName segment) {
        breaks.add(segment);
    }

    public NavigableSet<WalSegmentName> breaks() {
        return Collections.unmodifiableNavigableSet(breaks);
    }

    /** Removes a segment and all later ones of its timeline. */
    public void removeFrom(WalSegmentName segment) {
        remove(segment);
        WalSegmentName end = new WalSegmentName(segment.timeline(), -1, -1);
        byFirst.subMap(segment, end).clear();
        broken.subSet(segment, end).clear();
    }

    /** Returns the longest spans without a gap of all timelines, ascending. */
    public List<LogSpan> spans(WalSegmentSize size) {
        return timelines().stream()
                .flatMap(timeline -> spans(timeline, size).stream())
                .toList();
    }

    /** Returns the segments of all timelines, ascending. */
    public Stream<WalSegmentName> names(WalSegmentSize size) {
        return LogSpan.names(spans(size), size);
    }

    public void remove(WalSegmentName segment) {
        runOf(segment).ifPresent(run -> {
            byFirst.remove(run.first());
            if (!run.first().equals(segment)) {
                put(run.part(run.first(), step(segment, -1)));
            }
            if (!run.last().equals(segment)) {
                put(run.part(step(segment, 1), run.last()));
            }
        });
    }

    private void put(Run run) {
        byFirst.put(run.first(), run);
    }

    /**
     * Removes names that no cluster with this segment size can have. Anybody who may write into the repository may have put such objects there.
     *
     * @return the last name of each run that had such names
     */
    public List<WalSegmentName> leaveOut(WalSegmentSize size) {
        List<Run> odd =
                byFirst.values().stream().filter(run -> !run.last().fits(size)).toList();
        for (Run run : odd) {
            WalSegmentName first = run.first();
            byFirst.remove(first);
            if (first.fits(size)) {
                put(run.part(first, new WalSegmentName(first.timeline(), first.log(), size.segmentsPerLogId() - 1)));
            }
        }
        return odd.stream().map(Run::last).toList();
    }

    public boolean contains(WalSegmentName segment) {
        return runOf(segment).isPresent();
    }

    public Optional<Run> runOf(WalSegmentName segment) {
        return Optional.ofNullable(byFirst.floorEntry(segment))
                .map(Map.Entry::getValue)
                .filter(run -> run.last().compareTo(segment) >= 0);
    }

    private NavigableMap<WalSegmentName, Run> of(TimelineId timeline) {
        return byFirst.subMap(new WalSegmentName(timeline, 0, 0), true, new WalSegmentName(timeline, -1, -1), true);
    }

    /** Returns the timelines that have segments. */
    public NavigableSet<TimelineId> timelines() {
        return byFirst.keySet().stream().map(WalSegmentName::timeline).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the first and the last segment of a timeline; empty if it has none. Segments between them may be missing. */
    public Optional<LogSpan> extent(TimelineId timeline) {
        return from(new WalSegmentName(timeline, 0, 0));
    }

    /** Does the same for the segments of a timeline from this name on. */
    public Optional<LogSpan> from(WalSegmentName segment) {
        NavigableMap<WalSegmentName, Run> runs = of(segment.timeline());
        return Optional.ofNullable(contains(segment) ? segment : runs.ceilingKey(segment))
                .map(first -> new LogSpan(first, runs.lastEntry().getValue().last()));
    }

    /** Returns how many segments of a span are in the set. */
    public long count(LogSpan span) {
        return within(span).stream().mapToLong(Run::count).sum();
    }

    private List<Run> within(LogSpan span) {
        WalSegmentName from = runOf(span.first()).map(Run::first).orElse(span.first());
        return byFirst.subMap(from, true, span.last(), true).values().stream()
                .map(run -> run.part(
                        Collections.max(List.of(run.first(), span.first())),
                        Collections.min(List.of(run.last(), span.last()))))
                .toList();
    }

    /** Returns the longest spans without a missing segment of a timeline, ascending. They may have breaks. */
    public List<LogSpan> spans(TimelineId timeline, WalSegmentSize size) {
        List<LogSpan> spans = new ArrayList<>();
        for (Run run : of(timeline).values()) {
            WalSegmentName before =
                    spans.isEmpty() ? null : spans.get(spans.size() - 1).last();
            boolean continues =
                    before != null && before.fits(size) && before.next(size).equals(run.first());
            spans.add(new LogSpan(continues ? spans.remove(spans.size() - 1).first() : run.first(), run.last()));
        }
        return spans;
    }

    /** Returns the missing segments between those of a timeline, ascending. There is no gap next to a name that does not fit the size. */
    public List<LogSpan> gaps(TimelineId timeline, WalSegmentSize size) {
        List<LogSpan> spans = spans(timeline, size);
        List<LogSpan> gaps = new ArrayList<>();
        for (int i = 1; i < spans.size(); i++) {
            WalSegmentName before = spans.get(i - 1).last();
            WalSegmentName after = spans.get(i).first();
            if (before.fits(size) && after.fits(size)) {
                gaps.add(new LogSpan(before.next(size), after.previous(size)));
            }
        }
        return gaps;
    }
}
