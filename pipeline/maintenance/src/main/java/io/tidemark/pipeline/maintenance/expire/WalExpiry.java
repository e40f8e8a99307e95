package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.WalLedger;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.AccessRefused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Expires the WAL of a repository: it lists the segments that are no longer needed, and deletes those that have been listed for the grace
 * period. The list is put before the first object is deleted. So a gap that an expiry made can always be told from lost WAL.
 */
final class WalExpiry {
    /** Only the last list is used. A few older ones are kept for people who want to find out what happened. */
    private static final int LISTS_KEPT = 10;

    private final Repository repository;
    private final MarkWriter writer;
    private final Deletion deletion;
    private final Duration grace;
    private final GraceClock clock;
    private final Remarks left = new Remarks();
    private long expiredSegments;
    private long deletedSegments;

    WalExpiry(Repository repository, MarkWriter writer, Deletion deletion, Duration grace, GraceClock clock) {
        this.repository = repository;
        this.writer = writer;
        this.deletion = deletion;
        this.grace = grace;
        this.clock = clock;
    }

    /** @param undoable backups that have expired but can still be brought back; the WAL that they need themselves is kept */
    void expire(
            Inventory system, RetentionDecision decision, List<Header> undoable, Supplier<UnfinishedBackups> running) {
        SystemIdentifier id = system.system();
        WalSegmentSize size = system.segmentSize();
        if (size == null) {
            if (!system.segments().timelines().isEmpty()) {
                leave(system, "the size of its segments could not be read");
            }
            return;
        }

        UnfinishedBackups live = running.get();
        ExpiredWal last = await(WalLedger.of(repository.objects(), id));
        if (live.needsAllWal() != null) {
            leave(system, "backup " + live.needsAllWal() + " has no manifest yet, and does not say which WAL it needs");
            return;
        }
        LedgerMaking making = new LedgerMaking(
                last,
                size,
                clock,
                grace.isZero() ? null : writer.clock().instant().plus(grace));
        SegmentRuns stored = system.namedSegments().copy();
        stored.leaveOut(size);
        SegmentRuns all = stored.copy();
        system.streamed()
                .parts(size, system.normalSegments()::contains, List.of())
                .forEach(part -> all.add(part.segment(), 0));
        all.names(size).forEach(segment -> {
            if (live.needsWal(segment)
                    || decision.needsWal(id, segment.timeline(), segment.start(size), segment.end(size))
                    || undoable.stream()
                            .anyMatch(header -> segment.end(size).isAfter(header.redo())
                                    && !segment.start(size)
                                            .isAfter(header.stop().lsn()))) {
                making.needed(segment);
            } else {
                making.unneeded(segment);
            }
        });
        ExpiredWal next = new ExpiredWal(last.number() + 1, writer.clock().instant(), making.ranges());
        if (!next.ranges().equals(last.ranges()) && !deletion.mode().isDryRun()) {
            if (!writer.put(repository, ObjectNames.expiredWal(id, next.number()), "expired", next.write())) {
                leave(system, "another expiry is working on it right now");
                return;
            }
            forgetLists(id, next.number() - LISTS_KEPT);
        }
        delete(id, next, stored, size);
        if (!system.streamed().isEmpty()) {
            deletePieces(
                    system,
                    size,
                    segment ->
                            next.isRemoved(segment) && !system.normalSegments().contains(segment));
        }
    }

    /** Deletes the streamed pieces of segments that are archived. No rule keeps them, and they have no grace period. */
    void deleteArchivedPieces(Inventory system) {
        WalSegmentSize size = system.streamed().isEmpty() ? null : system.segmentSize();
        if (size != null) {
            deletePieces(system, size, system.normalSegments()::contains);
        }
    }

    private void deletePieces(Inventory system, WalSegmentSize size, Predicate<WalSegmentName> which) {
        deletion.delete(new StreamedSegments(repository.objects(), system.system())
                .objectsOf(size, segment -> Mono.just(which.test(segment))));
    }

    /** Notes why the WAL of a system stays as it is. */
    void leave(Inventory system, String why) {
        left.add("WAL of system " + system.system(), why);
    }

    private void forgetLists(SystemIdentifier system, int before) {
        awaitDone(repository
                .objects()
                .names(ObjectNames.expiredWalPrefix(system))
                .filter(name -> ObjectNames.parse(name).orElse(null) instanceof CatalogName.ExpiredWal list
                        && list.number() < before)
                .transform(inTurn(name -> repository.store().delete(name), 1))
                // Old lists do no harm.
                .onErrorComplete(AccessRefused.class));
    }

    /** Deletes all forms of the listed segments, and the backup history files that belong to them. Timeline history files are kept. */
    private void delete(SystemIdentifier system, ExpiredWal list, SegmentRuns stored, WalSegmentSize size) {
        List<LogSpan> removed = new ArrayList<>();
        for (ExpiredWal.Range range : list.ranges()) {
            LogSpan span = new LogSpan(range.first(), range.last());
            if (range.isRemoved()) {
                deletedSegments += stored.count(span);
                removed.addAll(LogSpan.between(
                        stored.spans(span.timeline(), size),
                        span.first().start(size),
                        span.last().end(size),
                        size));
            } else {
                expiredSegments += stored.count(span);
            }
        }
        // Only the directories that have such segments are listed again.
        deletion.delete(Flux.fromIterable(LogSpan.names(removed, size)
                        .map(segment -> ObjectNames.runPrefix(system, segment))
                        .distinct()
                        .toList())
                .transform(inTurn(repository.store()::list, 1))
                .filter(object -> {
                    WalSegmentName segment = ObjectNames.walSegment(object.name());
                    return segment != null && stored.contains(segment) && list.isRemoved(segment);
                }));
    }

    long expiredSegments() {
        return expiredSegments;
    }

    long deletedSegments() {
        return deletedSegments;
    }

    List<String> left() {
        return left.named();
    }
}
