package io.tidemark.pipeline.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.segments.StoredHistory;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import io.tidemark.pipeline.catalog.spans.StreamedWal;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the first and the last segment of each timeline. It need not list all segments, because the index knows the last
 * directories.
 */
final class TimelineSpans {

    private final SealedObjects objects;
    private final LogIndex index;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private @Nullable WalSegmentName near;

    TimelineSpans(SealedObjects objects, LogIndex index, SystemIdentifier system, WalSegmentSize size) {
        this.objects = objects;
        this.index = index;
        this.system = system;
        this.size = size;
    }

    /** Leaves out the timelines before that of a segment, and looks for the ends from that segment on, without the index. */
    TimelineSpans from(WalSegmentName segment) {
        near = segment;
        return this;
    }

    /** Returns a span for each timeline that has segments in any form, the lowest timeline first. */
    Flux<LogSpan> spans() {
        return StoredHistory.timelinesAfter(objects, system, null)
                .filter(timeline -> near == null || timeline.compareTo(near.timeline()) >= 0)
                .transform(inTurn(this::span, 1));
    }

    /** Does the same, and extends each span by the streamed WAL behind it, unless a later timeline has all of that too. */
    Mono<List<LogSpan>> withStreamed() {
        return new StreamedSegments(objects, system)
                .pieces()
                .collect(StreamedWal::new, StreamedWal::add)
                .flatMap(streamed -> spans().collectList()
                        .flatMap(archived -> streamed.isEmpty()
                                ? Mono.just(archived)
                                : histories().map(histories -> extended(archived, streamed, histories))));
    }

    private Mono<List<TimelineHistory>> histories() {
        return StoredHistory.timelinesAfter(objects, system, TimelineId.FIRST)
                .transform(inTurn(
                        timeline -> StoredHistory.orNone(objects, system, timeline)
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1))
                .collectList();
    }

    List<LogSpan> extended(List<LogSpan> archived, StreamedWal streamed, List<TimelineHistory> histories) {
        Map<TimelineId, LogSpan> spans = new TreeMap<>();
        archived.forEach(span -> spans.put(span.timeline(), span));
        for (StreamedWal.Part part : streamed.parts(
                size, segment -> archived.stream().anyMatch(span -> span.contains(segment)), histories)) {
            WalSegmentName segment = part.segment();
            boolean isCopied = histories.stream()
                    .flatMap(history -> history.endOf(segment.timeline()).stream())
                    .anyMatch(left -> !left.isBefore(part.end()) && left.isBefore(segment.end(size)));
            if (!isCopied) {
                spans.merge(
                        segment.timeline(),
                        new LogSpan(segment, segment),
                        (span, one) -> span.last().compareTo(segment) < 0 ? new LogSpan(span.first(), segment) : span);
            }
        }
        return List.copyOf(spans.values());
    }

    private Mono<LogSpan> span(TimelineId timeline) {
        String prefix = ObjectNames.walPrefix(system, timeline);
        Mono<WalSegmentName> last = (near == null
                        ? index.of(timeline)
                                .map(contents -> LogIndex.lastRun(contents)
                                        .map(run -> prefix + run)
                                        .orElse(""))
                        : Mono.just(ObjectNames.runPrefix(system, near.withTimeline(timeline))))
                .flatMapMany(after -> objects.names(prefix, after))
                .mapNotNull(this::segment)
                // Nothing is found if the last segments in the index have expired.
                .takeLast(1)
                .next()
                .switchIfEmpty(objects.names(prefix)
                        .mapNotNull(this::segment)
                        .takeLast(1)
                        .next());
        return Mono.zip(objects.names(prefix).mapNotNull(this::segment).next(), last, LogSpan::new);
    }

    private @Nullable WalSegmentName segment(ObjectName name) {
        WalSegmentName segment = ObjectNames.archivedSegment(name);
        return segment != null && segment.fits(size) ? segment : null;
    }
}
