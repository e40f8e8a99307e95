package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What a listing has shown of the WAL. The index never says which segments exist; it only describes those that are listed.
 *
 * @param segments in any form
 */
public record ListedWal(SegmentRuns segments, SegmentRuns mayBePartial, StreamedWal streamed, WalVersions versions) {
    /** Lists the objects whose names begin with one of the prefixes. */
    static Mono<ListedWal> of(SealedObjects objects, List<String> prefixes, StreamedWal streamed) {
        return Flux.fromIterable(prefixes)
                .transform(inTurn(objects::list, 1))
                .collect(
                        () -> new ListedWal(new SegmentRuns(), new SegmentRuns(), streamed, new WalVersions()),
                        ListedWal::add);
    }

    private void add(StoredObject object) {
        ObjectNames.parse(object.name()).ifPresent(name -> {
            if (name.isArchivedSegment()) {
                segments.add(requireNonNull(name.walSegment()), 0);
                versions.add(name, object);
            } else if (name.mayBePartial()) {
                mayBePartial.add(requireNonNull(name.walSegment()), 0);
            }
        });
    }

    /** Whether any of these segments is archived, or may come from pieces or from a {@code .partial} file of any timeline. */
    boolean hasAny(LogSpan span, WalSegmentSize size) {
        return segments.count(span) > 0
                || mayBePartial.timelines().stream()
                        .anyMatch(timeline -> mayBePartial.count(new LogSpan(
                                        span.first().withTimeline(timeline),
                                        span.last().withTimeline(timeline)))
                                > 0)
                || streamed.touches(span.first().start(size), span.last().end(size));
    }
}
