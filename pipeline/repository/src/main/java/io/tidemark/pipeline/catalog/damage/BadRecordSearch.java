package io.tidemark.pipeline.catalog.damage;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitEach;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import io.tidemark.pipeline.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.sinks.ObjectMissing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the segments of one system in which archiving has noticed a damaged record. Replay ends there. A caller that looks again and again
 * keeps this object, so that only new segments are searched. For one thread at a time.
 */
public final class BadRecordSearch {
    private final SortedSet<WalSegmentName> found = new TreeSet<>();
    private final Map<TimelineId, Searched> searched = new HashMap<>();

    /** @param segments how many the span had. If that changes, the span is searched again */
    private record Searched(LogSpan span, long segments) {}

    /** Adds a segment that the caller has found by itself. */
    public void add(WalSegmentName segment) {
        found.add(segment);
    }

    /** Makes the next search begin anew. What was found stays known. */
    public void searchAgain() {
        searched.clear();
    }

    /**
     * Returns the damaged segments, as far as they are known after a search along one path.
     *
     * @param way the spans of the path, the oldest first
     * @param stored the segments that have their normal names. Only those were inspected
     */
    public List<WalSegmentName> along(ArchivedLog log, List<LogSpan> way, SegmentRuns stored) {
        List<LogSpan> spans = way.stream()
                .flatMap(span -> stored
                        .from(span.first())
                        .filter(all -> span.contains(all.first()))
                        .map(all -> new LogSpan(all.first(), span.contains(all.last()) ? all.last() : span.last()))
                        .stream())
                .toList();
        List<LogSpan> unknown = spans.stream()
                .flatMap(span -> rest(span, stored, log.segmentSize()).stream())
                .toList();
        awaitEach(
                log.ofListed(stored::contains).ofInspected().backwards(unknown, BadRecordSearch::mayBeDamaged),
                segment -> found.add(segment.segment()));
        spans.forEach(span -> searched.put(span.timeline(), new Searched(span, stored.count(span))));
        found.removeIf(segment -> !isStillDamaged(log, segment));
        return List.copyOf(found);
    }

    /** Returns the part of a span that was not searched before. */
    private Optional<LogSpan> rest(LogSpan span, SegmentRuns stored, WalSegmentSize size) {
        Searched before = searched.get(span.timeline());
        if (before == null
                || !before.span().contains(span.first())
                || stored.count(before.span()) != before.segments()) {
            return Optional.of(span);
        }
        return before.span().contains(span.last())
                ? Optional.empty()
                : Optional.of(new LogSpan(before.span().last().next(size), span.last()));
    }

    private static boolean mayBeDamaged(LogFacts facts) {
        return !facts.damage().isEmpty() || facts.isCut(LogFacts.Part.DAMAGE);
    }

    /** The segment itself decides, because somebody may have replaced it by a sound copy since it was indexed. */
    private static boolean isStillDamaged(ArchivedLog log, WalSegmentName segment) {
        return await(log.of(segment)
                .map(own -> !own.facts().damage().isEmpty())
                .onErrorReturn(ObjectMissing.class, false)
                .onErrorReturn(why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed, true));
    }
}
