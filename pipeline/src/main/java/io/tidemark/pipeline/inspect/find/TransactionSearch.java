package io.tidemark.pipeline.inspect.find;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan.Order;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds everything that one transaction wrote. For a long transaction, the facts of most segments already say how much it wrote
 * there. Only segments in which it may begin or end are read.
 */
final class TransactionSearch {
    /**
     * The fewest bytes of WAL between two uses of the same transaction number: 2³² transactions with a commit record of at
     * least 34 bytes each.
     */
    private static final long BEFORE_REUSE = 34L << 32;

    /** Limit for reading segments whose facts do not name the transaction, in order to count what it wrote. */
    private static final int MOST_COUNTED = 64;

    /**
     * Limit for segments that are read after the transaction's last known record. Their own last record continues in the next
     * segment and may be the commit.
     */
    private static final int MOST_BEHIND = 8;

    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final ArchivedPath path;

    TransactionSearch(ArchivedLog log, ArchivedPath path) {
        this.log = log;
        this.size = log.segmentSize();
        this.path = path;
    }

    /** Returns all transactions that had this number, the oldest first. There is nearly always only one. */
    Flux<WrittenTransaction> of(long xid) {
        return next(xid, Lsn.INVALID).expand(found -> next(xid, found.end().plus(BEFORE_REUSE)));
    }

    /** Returns the first transaction with this number from a position on. */
    Mono<WrittenTransaction> next(long xid, Lsn from) {
        return new Ending(xid, from).search().flatMap(end -> written(end, from));
    }

    /** Searches for the end of one transaction. */
    private final class Ending {
        private final long xid;
        private final Lsn from;
        private final TransactionEnd end;
        /** The latest segment that names the transaction. It is read only if no later segment names the transaction. */
        private @Nullable SegmentLog waiting;

        private @Nullable SegmentLog last;

        Ending(long xid, Lsn from) {
            this.xid = xid;
            this.from = from;
            this.end = new TransactionEnd(xid);
        }

        Mono<TransactionEnd.Found> search() {
            return log.search(path.between(from, new Lsn(-1), size), Order.OLDEST_FIRST, this::mayBeIn)
                    .transform(inTurn(this::take, 1))
                    .takeUntil(found -> end.isFound())
                    .then(Mono.defer(this::readWaiting))
                    .then(Mono.defer(this::behind))
                    .then(Mono.fromSupplier(end::found));
        }

        private boolean mayBeIn(LogFacts facts) {
            LogFacts.XidRange xids = facts.xids();
            return xids != null && xids.contains(xid);
        }

        private Mono<SegmentLog> take(SegmentLog found) {
            SegmentLog before = waiting;
            boolean isListed = has(found, Set.of(xid));
            boolean isSame = before == null || distance(before, found) < BEFORE_REUSE;
            last = found;
            if (isListed && isSame) {
                waiting = found;
                return Mono.just(found);
            }
            return readWaiting()
                    .then(Mono.defer(() -> end.isFound() ? Mono.empty() : log.records(found.segment(), end)))
                    .thenReturn(found);
        }

        private Mono<Void> readWaiting() {
            SegmentLog before = waiting;
            waiting = null;
            return before == null || end.isFound()
                    ? Mono.empty()
                    : log.records(before.segment(), end).then();
        }

        private Mono<Void> behind() {
            SegmentLog before = last;
            return before == null || end.isFound()
                    ? Mono.empty()
                    : log.search(
                                    path.between(before.segment().end(size), new Lsn(-1), size),
                                    Order.OLDEST_FIRST,
                                    facts -> facts.isCut(LogFacts.Part.ENDS))
                            .take(MOST_BEHIND)
                            .transform(inTurn(
                                    found -> log.records(found.segment(), end).then(Mono.just(found)), 1))
                            .takeUntil(found -> end.isFound())
                            .then();
        }
    }

    private long distance(SegmentLog a, SegmentLog b) {
        return b.segment().start(size).distanceFrom(a.segment().start(size));
    }

    private static boolean has(SegmentLog found, Set<Long> xids) {
        return found.facts().transactions().stream().anyMatch(one -> xids.contains(one.xid()));
    }

    private Mono<WrittenTransaction> written(TransactionEnd.Found end, Lsn from) {
        Set<Long> xids = end.xids();
        long least = xids.stream().mapToLong(xid -> xid).min().orElse(end.xid());
        long greatest = xids.stream().mapToLong(xid -> xid).max().orElse(end.xid());
        Sum sum = new Sum(xids, end.lsn());
        return log.search(
                        path.between(from, end.lsn().plus(1), size),
                        Order.OLDEST_FIRST,
                        facts -> facts.xids() != null
                                && facts.xids().least() <= greatest
                                && facts.xids().greatest() >= least)
                .transform(inTurn(found -> sum.add(found).thenReturn(found), 1))
                .then(Mono.fromSupplier(() -> new WrittenTransaction(
                        end.xid(),
                        end.outcome(),
                        path.at(sum.first == null ? end.lsn() : sum.first),
                        path.at(end.lsn()),
                        end.time(),
                        sum.records,
                        sum.bytes,
                        end.subtransactions().size(),
                        null)));
    }

    /** Adds up what a transaction wrote until its end. */
    private final class Sum {
        private final Set<Long> xids;
        private final Lsn end;
        private @Nullable Lsn first;
        private long records;
        private long bytes;
        private int read;

        Sum(Set<Long> xids, Lsn end) {
            this.xids = xids;
            this.end = end;
        }

        Mono<Void> add(SegmentLog found) {
            boolean isLast = !end.isBefore(found.segment().start(size))
                    && end.isBefore(found.segment().end(size));
            if (first != null && !isLast && has(found, xids)) {
                List<LogFacts.Transaction> own = found.facts().transactions().stream()
                        .filter(one -> xids.contains(one.xid()))
                        .toList();
                records += own.stream().mapToLong(LogFacts.Transaction::records).sum();
                bytes += own.stream().mapToLong(LogFacts.Transaction::bytes).sum();
                return Mono.empty();
            }
            if (!isLast && !has(found, xids) && ++read > MOST_COUNTED) {
                return Mono.empty();
            }
            return log.records(found.segment(), record -> {
                        if (xids.contains(record.xid()) && !record.start().lsn().isAfter(end)) {
                            first = first == null ? record.start().lsn() : first;
                            records++;
                            bytes += record.totalLength();
                        }
                    })
                    .then();
        }
    }
}
