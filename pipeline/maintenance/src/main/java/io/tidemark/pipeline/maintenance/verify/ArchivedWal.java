package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/** The WAL of one system as {@code verify} sees it. It reads the inventory when it is made; afterwards any thread may use it. */
final class ArchivedWal {
    /** How many segments one thread reads in a row. Only at the end of such a stretch is a part of a segment read twice. */
    private static final int STRETCH = 16;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final Clock clock;
    private final SegmentRuns normal;
    private final SegmentRuns needed;
    private final StreamedWal streamed;
    private final Map<TimelineId, StoredHistory> histories;
    private final Map<TimelineId, Long> averageBytes = new HashMap<>();
    private final Set<String> writtenTwice;
    private final Set<CatalogName> captures = ConcurrentHashMap.newKeySet();

    /** @param isNeeded which of the stored segments are verified */
    ArchivedWal(
            SealedObjects objects,
            Inventory inventory,
            WalSegmentSize size,
            Predicate<WalSegmentName> isNeeded,
            Clock clock) {
        this.objects = objects;
        this.system = inventory.system();
        this.size = size;
        this.clock = clock;
        this.normal = inventory.normalSegments();
        this.histories = inventory.readHistories((timeline, why) -> Unreadable.isAboutOneObject(why));
        this.writtenTwice =
                inventory.rivalFiles().stream().map(CatalogName.Rival::file).collect(Collectors.toSet());
        inventory
                .timelines()
                .forEach(one -> averageBytes.put(one.timeline(), one.storedBytes() / Math.max(1, one.segments())));
        SegmentRuns stored = inventory.segments().copy();
        stored.leaveOut(size);
        this.needed = SegmentRuns.of(stored.names(size).filter(isNeeded));
        this.streamed = inventory.streamed();
    }

    /** Returns the name that decides which shard takes an object. All segments of a stretch have the same. */
    static ObjectName sharedAs(CatalogName object) {
        WalSegmentName segment = object.walSegment();
        return segment == null
                ? object.objectName()
                : ObjectName.of(aligned(segment).toString());
    }

    private static WalSegmentName aligned(WalSegmentName segment) {
        return new WalSegmentName(segment.timeline(), segment.log(), segment.segment() / STRETCH * STRETCH);
    }

    List<Unit> units(Function<LogSpan, Unit.Result> verifying) {
        List<Unit> units = new ArrayList<>();
        for (LogSpan span : needed.spans(size)) {
            Map<WalSegmentName, LogSpan> stretches = new TreeMap<>();
            span.names(size, LogSpan.Order.OLDEST_FIRST)
                    .forEach(segment -> stretches.merge(
                            aligned(segment),
                            new LogSpan(segment, segment),
                            (so, next) -> new LogSpan(so.first(), segment)));
            stretches
                    .values()
                    .forEach(stretch -> units.add(new Unit(
                            ObjectNames.segment(system, stretch.last()),
                            sharedAs(name(stretch.first())),
                            stretch.count(size),
                            stretch.count(size) * averageBytes.getOrDefault(span.timeline(), 0L),
                            () -> verifying.apply(stretch))));
        }
        return units;
    }

    SealedObjects objects() {
        return objects;
    }

    WalSegmentSize size() {
        return size;
    }

    Instant now() {
        return clock.instant();
    }

    CatalogName name(WalSegmentName segment) {
        return new CatalogName.Segment(system, segment);
    }

    boolean has(WalSegmentName segment) {
        return needed.contains(segment);
    }

    /** Whether streamed pieces cover all of a segment. */
    boolean isStreamed(WalSegmentName segment) {
        return streamed.endIn(segment, size).equals(segment.end(size));
    }

    boolean isNormal(WalSegmentName segment) {
        return normal.contains(segment);
    }

    /** Whether this segment or the one before it was written twice. They may belong to different branches, and a restore finds out which fit. */
    boolean mayChangeBranchAt(WalSegmentName segment) {
        WalSegmentName before = TimelinePath.of(history(segment.timeline()))
                .segmentAt(segment.start(size).plus(-1), size);
        return writtenTwice.contains(segment.toString()) || writtenTwice.contains(before.toString());
    }

    TimelineHistory history(TimelineId timeline) {
        StoredHistory stored = histories.get(timeline);
        return stored == null ? TimelineHistory.assumed(timeline) : stored.history();
    }

    /** Returns the segment of an earlier timeline that recovery reads before this one; empty unless this one begins its timeline. */
    Optional<WalSegmentName> beforeTimeline(WalSegmentName segment) {
        return Optional.ofNullable(histories.get(segment.timeline()))
                .map(stored -> TimelinePath.of(stored.history()))
                .filter(path -> path.segmentAt(segment.start(size), size).equals(segment))
                .map(path -> path.segmentAt(segment.start(size).plus(-1), size))
                .filter(before -> !before.timeline().equals(segment.timeline()) && has(before));
    }

    List<CatalogName> asFound(WalSegmentName segment) {
        return awaitList(objects.names(ObjectNames.asFoundPrefix(system, segment))
                .mapNotNull(name ->
                        ObjectNames.parse(name).map(CatalogName::original).orElse(null))
                .distinct());
    }

    /** Returns a segment as PostgreSQL reads it. */
    Flux<ByteBuf> content(WalSegmentName segment) {
        return new StoredSegments(objects, system).withUnfinished(size).content(segment, size, this::uses);
    }

    void uses(Facts facts) {
        CaptureReader.named(system, facts).ifPresent(captures::add);
    }

    /** Returns the captures of pg_tde's key files that the segments read so far name. */
    Set<CatalogName> captures() {
        return captures;
    }

    /** Returns the segments that were archived with a capture. It reads the facts of every segment, so it is only for damaged captures. */
    List<LogSpan> usersOf(CatalogName capture) {
        CatalogName files = capture instanceof CatalogName.CaptureKeys keys ? keys.files() : capture;
        StoredSegments stored = new StoredSegments(objects, system);
        SegmentRuns users = new SegmentRuns();
        awaitEach(
                Flux.fromStream(() -> needed.names(size))
                        .transform(sideBySideInOrder(
                                segment -> stored.find(segment)
                                        .filter(form -> CaptureReader.named(system, form.facts())
                                                .filter(files::equals)
                                                .isPresent())
                                        .map(form -> segment)
                                        .onErrorComplete(Unreadable::isAboutOneObject),
                                STRETCH,
                                1)),
                segment -> users.add(segment, 0));
        return users.spans(size);
    }
}
