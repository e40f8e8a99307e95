package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.log.WalVersions;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What the names below {@code wal/} and {@code stream/} say about one system: its segments in all forms, and its history files. Names must come in their order. */
final class StoredWal {
    private static final int MOST_GAPS = 20;
    private static final int HISTORIES_AT_ONCE = 4;

    /** Segments that can be read without a key of pg_tde. */
    final SegmentRuns normal;

    /** The same, and those that are still encrypted by pg_tde, or that streamed pieces cover completely. The name of such a segment does not tell whether it is partial. */
    final SegmentRuns all;

    final SegmentRuns named = new SegmentRuns();
    /** Segments that have no complete decrypted object, but a partial one, or one that pg_tde still encrypts. */
    SegmentRuns mayBePartial = new SegmentRuns();

    /** The decrypted {@code .partial} files. */
    private final List<CatalogName> partials = new ArrayList<>();

    final SortedSet<TimelineId> histories = new TreeSet<>();
    StreamedWal streamed = new StreamedWal();
    WalVersions versions = new WalVersions();
    private final SortedMap<TimelineId, Counts> counts = new TreeMap<>();
    private @Nullable WalSegmentName lastPartial;

    private static final class Counts {
        private long storedBytes;
        private long partials;
        private long asFound;
        private long again;
    }

    StoredWal() {
        this(new SegmentRuns(), new SegmentRuns());
    }

    private StoredWal(SegmentRuns normal, SegmentRuns all) {
        this.normal = normal;
        this.all = all;
    }

    /** Ignores names that are not WAL. */
    void add(CatalogName name, StoredObject object) {
        long sizeBytes = object.sizeBytes();
        versions.add(name, object);
        StreamPiece piece = PieceNames.pieceOf(name);
        if (piece != null) {
            streamed.add(piece);
            return;
        }
        CatalogName file = name.original();
        WalSegmentName segment = name.walSegment();
        TimelineId timeline = file instanceof CatalogName.History history
                ? history.timeline()
                : segment == null ? null : segment.timeline();
        if (timeline == null) {
            return;
        }
        Counts count = counts.computeIfAbsent(timeline, any -> new Counts());
        count.storedBytes += sizeBytes;
        count.again += name instanceof CatalogName.Again ? 1 : 0;
        if (segment != null) {
            named.add(segment, 0);
        }
        if (segment == null) {
            histories.add(timeline);
        } else if (file instanceof CatalogName.Segment) {
            normal.add(segment, sizeBytes);
            all.add(segment, sizeBytes);
        } else if (file instanceof CatalogName.AsFound) {
            // The decrypted form of the segment, if there is one, came before it and has been counted.
            count.asFound += all.contains(segment) || segment.equals(lastPartial) ? 0 : 1;
            all.add(segment, sizeBytes);
        } else if (name instanceof CatalogName.Partial) {
            count.partials++;
            lastPartial = segment;
            partials.add(name);
        }
        if (segment != null && file.mayBePartial() && !normal.contains(segment)) {
            mayBePartial.add(segment, 0);
        }
    }

    /** Lists the pieces, and adds them to those that are known. */
    void listStreamed(StreamedSegments pieces) {
        streamed = streamed.and(await(pieces.names().pieces().collect(StreamedWal::new, StreamedWal::add)));
    }

    /** Adds the segments that were streamed completely, and are not archived. */
    void countStreamed(StreamedSegments pieces, Supplier<@Nullable WalSegmentSize> segmentSize) {
        WalSegmentSize size = streamed.isEmpty() ? null : segmentSize.get();
        if (size == null) {
            return;
        }
        if (streamed.hasHoles()) {
            // A listing of a directory that grows may have a piece and lack the one before it, so a second one fills
            // the holes.
            listStreamed(pieces);
        }
        for (StreamedWal.Part part : streamed.parts(size, all::contains, List.of())) {
            if (part.end().equals(part.segment().end(size))) {
                all.add(part.segment(), 0);
                counts.putIfAbsent(part.segment().timeline(), new Counts());
            }
        }
    }

    List<CatalogName> lastPartials() {
        return partials.stream()
                .filter(file -> {
                    WalSegmentName segment = requireNonNull(file.walSegment());
                    return normal.timelines().tailSet(segment.timeline()).stream()
                            .noneMatch(timeline -> normal.contains(segment.withTimeline(timeline)));
                })
                .toList();
    }

    int timelineCount() {
        return counts.size();
    }

    /** @param expired segments that were removed on purpose, which do not count as missing */
    List<Timeline> timelines(@Nullable WalSegmentSize size, ExpiredWal expired) {
        List<Timeline> timelines = new ArrayList<>();
        counts.forEach((timeline, count) -> {
            List<LogSpan> removed = expired.ranges().stream()
                    .filter(range ->
                            range.isRemoved() && range.first().timeline().equals(timeline))
                    .map(range -> new LogSpan(range.first(), range.last()))
                    .toList();
            List<Gap> gaps = size == null
                    ? List.of()
                    : all.gaps(timeline, size).stream()
                            .flatMap(gap -> WalReach.lost(gap, expired, size).stream())
                            .map(span -> new Gap(span.first(), span.last(), span.count(size)))
                            .toList();
            Optional<LogSpan> extent = all.extent(timeline);
            timelines.add(new Timeline(
                    timeline,
                    histories.contains(timeline),
                    extent.map(LogSpan::first).orElse(null),
                    extent.map(LogSpan::last).orElse(null),
                    extent.map(all::count).orElse(0L),
                    count.storedBytes,
                    size == null ? -1 : gaps.stream().mapToLong(Gap::segments).sum(),
                    gaps.stream().limit(MOST_GAPS).toList(),
                    // Somebody may have brought back a part of what was removed.
                    size == null
                            ? 0
                            : removed.stream()
                                    .mapToLong(span -> span.count(size) - all.count(span))
                                    .sum(),
                    count.partials,
                    count.asFound,
                    count.again));
        });
        return timelines;
    }

    /** Returns a copy with the segments of a later listing added, and with its pieces. The counts of each timeline stay as they were. */
    StoredWal with(ListedWal listed, WalSegmentSize size) {
        StoredWal later = new StoredWal(normal.copy(), all.copy());
        later.histories.addAll(histories);
        later.counts.putAll(counts);
        later.streamed = listed.streamed();
        later.versions = versions;
        later.mayBePartial = mayBePartial.copy();
        listed.mayBePartial().names(size).forEach(segment -> later.mayBePartial.add(segment, 0));
        listed.segments().names(size).forEach(segment -> {
            later.normal.add(segment, 0);
            later.all.add(segment, 0);
        });
        return later;
    }

    static Optional<WalSegmentSize> readSegmentSize(SealedObjects objects, SystemIdentifier system) {
        return awaitOptional(objects.list(ObjectNames.walPrefix(system))
                .filter(object -> ObjectNames.archivedSegment(object.name()) != null)
                // Try several segments, because the first may be foreign or damaged.
                .take(3)
                .transform(inTurn(
                        object -> objects.facts(object)
                                .map(facts -> facts.whole("segmentSize").orElse(0))
                                .onErrorComplete(why -> why instanceof TidemarkException || Unreadable.isRefused(why)),
                        1))
                .filter(WalSegmentSize::isPossible)
                .map(bytes -> new WalSegmentSize(bytes.intValue()))
                .next()
                .switchIfEmpty(new StreamedSegments(objects, system).segmentSize()));
    }

    /** See {@link Inventory#readHistories}. */
    Map<TimelineId, StoredHistory> readHistories(
            SealedObjects objects, SystemIdentifier system, BiPredicate<TimelineId, Throwable> leftOut) {
        Map<TimelineId, StoredHistory> found = new TreeMap<>();
        awaitEach(
                Flux.fromIterable(histories)
                        .transform(sideBySideInOrder(
                                timeline -> StoredHistory.read(objects, system, timeline)
                                        .materialize()
                                        .map(read -> Map.entry(timeline, read)),
                                HISTORIES_AT_ONCE,
                                1)),
                read -> {
                    Throwable failure = read.getValue().getThrowable();
                    if (failure == null) {
                        found.put(read.getKey(), requireNonNull(read.getValue().get()));
                    } else if (!leftOut.test(read.getKey(), failure)) {
                        awaitDone(Mono.error(failure));
                    }
                });
        return found;
    }
}
