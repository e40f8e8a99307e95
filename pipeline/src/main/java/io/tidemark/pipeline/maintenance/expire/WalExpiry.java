package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.WalLedger;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Expires the WAL of one system: it lists the segments that are no longer needed, and deletes those that have been listed for
 * the grace time. The list is put before the first object is deleted. So a gap that an expiry made can always be told from lost
 * WAL.
 */
final class WalExpiry {
    /** Only the last list is used. A few older ones are kept for people who want to find out what happened. */
    private static final int LISTS_KEPT = 10;

    private final Repository repository;
    private final Inventory system;
    private final RetentionDecision decision;
    private final List<Header> undoable;
    private final MarkWriter writer;
    private final Deletion deletion;

    /** @param undoable backups that have expired but can still be brought back; the WAL that they need themselves is kept */
    WalExpiry(
            Repository repository,
            Inventory system,
            RetentionDecision decision,
            List<Header> undoable,
            MarkWriter writer,
            Deletion deletion) {
        this.repository = repository;
        this.system = system;
        this.decision = decision;
        this.undoable = undoable;
        this.writer = writer;
        this.deletion = deletion;
    }

    /** @param over see {@link UnfinishedBackups} */
    Mono<Void> run(Duration grace, GraceClock clock, Instant over, List<BackupLabel> givenUp) {
        WalSegmentSize size = system.segmentSize();
        if (size == null) {
            return system.timelines().isEmpty() ? Mono.empty() : left("the size of its segments could not be read");
        }
        return UnfinishedBackups.of(repository.objects(), id(), over)
                .map(live -> live.without(givenUp))
                .zipWith(WalLedger.of(repository.objects(), id()))
                .flatMap(both -> {
                    BackupLabel running = both.getT1().needsAllWal();
                    return running != null
                            ? left("backup " + running + " has no manifest yet, and does not say which WAL it needs")
                            : listed(
                                            size,
                                            both.getT1(),
                                            new LedgerMaking(both.getT2(), size, clock, until(grace)),
                                            both.getT2())
                                    .flatMap(this::deleted);
                });
    }

    private @Nullable Instant until(Duration grace) {
        return grace.isZero() ? null : writer.clock().instant().plus(grace);
    }

    private SystemIdentifier id() {
        return system.system();
    }

    private Mono<Void> left(String why) {
        return Mono.fromRunnable(() -> deletion.count().left("WAL of system " + id(), why));
    }

    /**
     * Puts the new list and returns it. Empty if another process has put one at the same moment; that process then does the
     * work.
     */
    private Mono<ExpiredWal> listed(WalSegmentSize size, UnfinishedBackups live, LedgerMaking making, ExpiredWal last) {
        return segments()
                .doOnNext(segment -> {
                    if (!segment.fits(size) || live.needsWal(segment) || isNeeded(segment, size)) {
                        making.needed(segment);
                    } else {
                        making.unneeded(segment);
                    }
                })
                .then(Mono.defer(() -> {
                    ExpiredWal next =
                            new ExpiredWal(last.number() + 1, writer.clock().instant(), making.ranges());
                    return next.ranges().equals(last.ranges()) ? Mono.just(last) : put(next);
                }));
    }

    private Mono<ExpiredWal> put(ExpiredWal next) {
        if (deletion.mode() == Expiry.Mode.DRY_RUN) {
            return Mono.just(next);
        }
        return writer.put(repository, ObjectNames.expiredWal(id(), next.number()), "expired", next.write())
                .flatMap(ours -> ours
                        ? forgotten(next.number() - LISTS_KEPT).thenReturn(next)
                        : left("another expiry works on it at this moment").then(Mono.empty()));
    }

    private Mono<Void> forgotten(int before) {
        return repository
                .objects()
                .names(ObjectNames.expiredWalPrefix(id()))
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed instanceof CatalogName.ExpiredWal list && list.number() < before)
                        .isPresent())
                .transform(inTurn(name -> repository.store().delete(name), 1))
                // old lists do no harm
                .onErrorResume(io.tidemark.sinks.AccessRefused.class, kept -> Mono.empty())
                .then();
    }

    private boolean isNeeded(WalSegmentName segment, WalSegmentSize size) {
        Lsn start = segment.start(size);
        Lsn end = segment.end(size);
        return decision.needsWal(id(), segment.timeline(), start, end)
                || undoable.stream()
                        .anyMatch(header -> end.isAfter(header.redo())
                                && !start.isAfter(header.stop().lsn()));
    }

    private Flux<WalSegmentName> segments() {
        return repository
                .store()
                .list(ObjectNames.walPrefix(id()))
                .mapNotNull(WalExpiry::segment)
                .distinctUntilChanged();
    }

    /**
     * Deletes the listed segments: all forms of a segment, and the backup history files that belong to it. Timeline history
     * files are kept.
     */
    private Mono<Void> deleted(ExpiredWal list) {
        SegmentCount counted = new SegmentCount(list, deletion.count());
        return deletion.of(repository
                .store()
                .list(ObjectNames.walPrefix(id()))
                .filter(object -> Optional.ofNullable(segment(object))
                        .filter(counted::isRemoved)
                        .isPresent()));
    }

    private static @Nullable WalSegmentName segment(StoredObject object) {
        return ObjectNames.parse(object.name()).map(CatalogName::walSegment).orElse(null);
    }

    /** Counts each segment once, even if it has several forms. For one thread only. */
    private static final class SegmentCount {
        private final ExpiredWal list;
        private final ExpiryCount count;
        private @Nullable WalSegmentName last;

        SegmentCount(ExpiredWal list, ExpiryCount count) {
            this.list = list;
            this.count = count;
        }

        boolean isRemoved(WalSegmentName segment) {
            ExpiredWal.Range range = list.rangeOf(segment);
            if (range != null && !segment.equals(last)) {
                last = segment;
                if (range.isRemoved()) {
                    count.deletedSegment();
                } else {
                    count.expiredSegment();
                }
            }
            return range != null && range.isRemoved();
        }
    }
}
