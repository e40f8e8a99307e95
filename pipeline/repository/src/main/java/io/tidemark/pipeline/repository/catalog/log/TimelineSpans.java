package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.LastBranchPoint;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.PartialSegments;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the first and the last segment of each timeline. It need not list all segments, because the index knows the last
 * directories.
 */
final class TimelineSpans {

    static final Mono<Predicate<TimelineId>> ALL = Mono.just(any -> true);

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

    /**
     * The ends of one timeline's WAL.
     *
     * @param archived null if it has no complete segment
     * @param partial the segment after them, if that is archived only as a {@code .partial} file
     */
    private record Ends(
            TimelineId timeline,
            @Nullable LogSpan archived,
            @Nullable WalSegmentName partial) {}

    private Flux<Ends> ends() {
        return StoredHistory.timelinesAfter(objects, system, null)
                .filter(timeline -> near == null || timeline.compareTo(near.timeline()) >= 0)
                .transform(inTurn(this::ends, 1));
    }

    /** Returns a span for each timeline that has segments in any form, the lowest timeline first. It includes the unfinished segments at its end, unless a later timeline has all of their WAL too. */
    Mono<List<LogSpan>> all(Mono<Predicate<TimelineId>> isWanted) {
        return new StreamedSegments(objects, system)
                .pieces()
                .collect(StreamedWal::new, StreamedWal::add)
                .flatMap(streamed -> ends().transform(inTurn(this::withInherited, 1))
                        .collectList()
                        .flatMap(ends -> all(ends, streamed, isWanted)));
    }

    /** A timeline without any segment gets its first one, if its parent's {@code .partial} file stands for that. */
    private Mono<Ends> withInherited(Ends ends) {
        if (ends.archived() != null || ends.partial() != null) {
            return Mono.just(ends);
        }
        return StoredHistory.orNone(objects, system, ends.timeline())
                .flatMap(history -> Mono.justOrEmpty(history.firstSegment(size))
                        .flatMap(first -> new PartialSegments(objects, system, size).find(first, Mono.just(history))))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .map(source -> new Ends(ends.timeline(), new LogSpan(source.segment(), source.segment()), null))
                .defaultIfEmpty(ends);
    }

    private Mono<List<LogSpan>> all(List<Ends> ends, StreamedWal streamed, Mono<Predicate<TimelineId>> isWanted) {
        List<LogSpan> archived =
                ends.stream().flatMap(one -> Stream.ofNullable(one.archived())).toList();
        List<WalSegmentName> partials =
                ends.stream().flatMap(one -> Stream.ofNullable(one.partial())).toList();
        return streamed.isEmpty() && partials.isEmpty()
                ? Mono.just(archived)
                : StoredHistory.allAfter(objects, system, TimelineId.FIRST)
                        .collectList()
                        .zipWith(
                                partials.isEmpty() ? ALL : isWanted,
                                (histories, wanted) -> withPartials(
                                        extended(archived, streamed, histories), partials, histories, wanted));
    }

    /** A {@code .partial} file counts up to the last branch point, unless a wanted timeline that begins there has its own first segment. */
    private List<LogSpan> withPartials(
            List<LogSpan> others,
            List<WalSegmentName> partials,
            List<TimelineHistory> histories,
            Predicate<TimelineId> isWanted) {
        Map<TimelineId, LogSpan> spans = new TreeMap<>();
        others.forEach(span -> spans.put(span.timeline(), span));
        for (WalSegmentName partial : partials) {
            LastBranchPoint.of(partial.timeline(), histories)
                    .filter(branch -> branch.position().isAfter(partial.start(size))
                            && branch.position().isBefore(partial.end(size)))
                    .filter(branch -> !branch.isContinued(
                            partial, isWanted, copy -> others.stream().anyMatch(span -> span.contains(copy))))
                    .ifPresent(branch -> extend(spans, partial));
        }
        return List.copyOf(spans.values());
    }

    private static void extend(Map<TimelineId, LogSpan> spans, WalSegmentName segment) {
        spans.merge(
                segment.timeline(),
                new LogSpan(segment, segment),
                (span, one) -> span.last().compareTo(segment) < 0 ? new LogSpan(span.first(), segment) : span);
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
                extend(spans, segment);
            }
        }
        return List.copyOf(spans.values());
    }

    private Mono<Ends> ends(TimelineId timeline) {
        String prefix = ObjectNames.walPrefix(system, timeline);
        Mono<Last> last = (near == null
                        ? index.of(timeline)
                                .map(contents -> LogIndex.lastRun(contents)
                                        .map(run -> prefix + run)
                                        .orElse(""))
                        : Mono.just(ObjectNames.runPrefix(system, near.withTimeline(timeline))))
                .flatMap(after -> last(objects.names(prefix, after)))
                // Nothing is found if the last segments in the index have expired.
                .filter(found -> found.archived() != null)
                .switchIfEmpty(last(objects.names(prefix)));
        return Mono.zip(
                objects.names(prefix).mapNotNull(this::segment).next().singleOptional(),
                last,
                (first, end) -> new Ends(
                        timeline,
                        first.isEmpty() || end.archived() == null ? null : new LogSpan(first.get(), end.archived()),
                        end.partial()));
    }

    private record Last(
            @Nullable WalSegmentName archived, @Nullable WalSegmentName partial) {}

    private Mono<Last> last(Flux<ObjectName> names) {
        return names.reduce(new Last(null, null), (last, name) -> {
            WalSegmentName archived = segment(name);
            if (archived != null) {
                return new Last(archived, null);
            }
            return ObjectNames.parse(name).map(CatalogName::original).orElse(null) instanceof CatalogName.Partial file
                            && file.segment().fits(size)
                            && !file.segment().equals(last.archived())
                    ? new Last(last.archived(), file.segment())
                    : last;
        });
    }

    private @Nullable WalSegmentName segment(ObjectName name) {
        WalSegmentName segment = ObjectNames.archivedSegment(name);
        return segment != null && segment.fits(size) ? segment : null;
    }
}
