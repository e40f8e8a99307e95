package io.tidemark.pipeline.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.sinks.ObjectName;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the first and the last segment of each timeline. It need not list all segments, because the index knows the last
 * directories.
 */
final class TimelineSpans {
    private static final int TIMELINE_DIGITS = 8;

    private final SealedObjects objects;
    private final LogIndex index;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final String wal;

    TimelineSpans(SealedObjects objects, LogIndex index, SystemIdentifier system, WalSegmentSize size) {
        this.objects = objects;
        this.index = index;
        this.system = system;
        this.size = size;
        this.wal = ObjectNames.walPrefix(system);
    }

    /** Returns a span for each timeline that has segments in any form, the lowest timeline first. */
    Flux<LogSpan> spans() {
        return first("")
                // Skip the timeline: '0' sorts after the '.' of its history file and the '/' of its directory.
                .expand(timeline -> first(wal + timeline + "0"))
                .transform(inTurn(timeline -> span(TimelineId.parse(timeline)), 1));
    }

    private Mono<String> first(String after) {
        return objects.names(wal, after)
                .map(name -> name.value().substring(wal.length()))
                .filter(name -> name.length() > TIMELINE_DIGITS)
                .map(name -> name.substring(0, TIMELINE_DIGITS))
                .next();
    }

    private Mono<LogSpan> span(TimelineId timeline) {
        String prefix = ObjectNames.walPrefix(system, timeline);
        Mono<WalSegmentName> last = index.of(timeline)
                .flatMapMany(contents -> objects.names(
                        prefix,
                        LogIndex.lastRun(contents).map(run -> prefix + run).orElse("")))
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

    private @org.jspecify.annotations.Nullable WalSegmentName segment(ObjectName name) {
        return ObjectNames.parse(name)
                .filter(parsed -> parsed.original().kind() == CatalogName.Kind.SEGMENT
                        || parsed.original().kind() == CatalogName.Kind.AS_FOUND)
                .map(CatalogName::walSegment)
                .filter(segment -> segment.fits(size))
                .orElse(null);
    }
}
