package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.find.WrittenTransaction.Outcome;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.TransactionDdl;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds everything that one transaction wrote. For a long transaction, the facts of most segments already say how much it wrote
 * there. Only segments in which it may begin or end are read.
 */
public final class TransactionSearch {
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

    /** Limit for the number of transactions in memory. Above it, the smaller half is dropped. */
    private static final int MOST_HELD = 20_000;

    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final ArchivedPath path;
    private final RowSearch rows;

    public TransactionSearch(ArchivedLog log, ArchivedPath path, RowSearch rows) {
        this.rows = rows;
        this.log = log;
        this.size = log.segmentSize();
        this.path = path;
    }

    /** Returns all transactions that had this number, the oldest first. There is nearly always only one. */
    public List<WrittenTransaction> of(long xid) {
        return Stream.iterate(
                        next(xid, Lsn.INVALID),
                        Optional::isPresent,
                        found -> next(xid, found.orElseThrow().last().lsn().plus(BEFORE_REUSE)))
                .map(Optional::orElseThrow)
                .toList();
    }

    /** What a transaction wrote, according to the facts of segments, which name the transactions that wrote most in each. */
    private record Share(long xid, long bytes, Lsn from) {}

    /** Returns the transactions that wrote the most WAL in a period. */
    List<WrittenTransaction> biggest(TimeWindow window, int most) {
        Map<Long, Share> shares = new HashMap<>();
        Comparator<Share> biggestFirst = Comparator.comparingLong(Share::bytes).reversed();
        awaitEach(
                log.forwards(
                        new PeriodSearch(log, path, window).spans(),
                        facts -> !facts.transactions().isEmpty()),
                found -> {
                    found.facts()
                            .transactions()
                            .forEach(one -> shares.merge(
                                    one.xid(),
                                    new Share(
                                            one.xid(),
                                            one.bytes(),
                                            found.segment().start(size)),
                                    (known, more) -> new Share(known.xid, known.bytes + more.bytes, known.from)));
                    if (shares.size() > MOST_HELD) {
                        shares.values().stream()
                                .sorted(biggestFirst)
                                .skip(MOST_HELD / 2)
                                .toList()
                                .forEach(small -> shares.remove(small.xid));
                    }
                });
        return shares.values().stream()
                .sorted(biggestFirst)
                .flatMap(share -> next(share.xid, share.from).stream())
                // These segments also contain transactions outside of the window.
                .filter(found -> found.time() == null || window.contains(found.time()))
                .limit(most)
                .toList();
    }

    /** Returns the first transaction with this number from a position on. */
    private Optional<WrittenTransaction> next(long xid, Lsn from) {
        TransactionEnd ending = ending(xid, from);
        TransactionEnd.End end = ending.own();
        if (end == null) {
            return Optional.ofNullable(ending.lastWrote())
                    .map(last -> written(xid, List.of(), Outcome.NOT_ENDED, null, from, last));
        }
        return Optional.of(written(
                end.xid(),
                end.subtransactions(),
                end.how() == TransactionEnd.How.ROLLED_BACK ? Outcome.ABORTED : Outcome.COMMITTED,
                end.time(),
                from,
                end.lsn()));
    }

    /** Reads the segments in which a transaction may have ended. */
    private TransactionEnd ending(long xid, Lsn from) {
        TransactionEnd end = new TransactionEnd(xid);
        Predicate<WalSegmentName> endsIn = segment -> {
            if (end.own() == null) {
                awaitDone(log.records(segment, end));
            }
            return end.own() != null;
        };
        // The latest segment that names the transaction. It is read only if no later segment names the transaction.
        AtomicReference<@Nullable WalSegmentName> waiting = new AtomicReference<>();
        AtomicReference<@Nullable WalSegmentName> last = new AtomicReference<>();
        awaitFirst(
                log.forwards(
                        path.between(from, LogSpan.END),
                        facts -> facts.xids() != null && facts.xids().contains(xid)),
                found -> {
                    WalSegmentName before = waiting.getAndSet(null);
                    last.set(found.segment());
                    if (has(found, Set.of(xid))
                            && (before == null
                                    || found.segment().start(size).distanceFrom(before.start(size)) < BEFORE_REUSE)) {
                        waiting.set(found.segment());
                        return false;
                    }
                    return (before != null && endsIn.test(before)) || endsIn.test(found.segment());
                });
        boolean ended = Optional.ofNullable(waiting.get()).filter(endsIn).isPresent() || end.own() != null;
        WalSegmentName searched = last.get();
        if (!ended && searched != null) {
            awaitFirst(
                    log.forwards(
                                    path.between(searched.end(size), LogSpan.END),
                                    facts -> facts.isCut(LogFacts.Part.ENDS))
                            .take(MOST_BEHIND),
                    found -> endsIn.test(found.segment()));
        }
        return end;
    }

    private static boolean has(SegmentLog found, Set<Long> xids) {
        return found.facts().transactions().stream().anyMatch(one -> xids.contains(one.xid()));
    }

    /** Adds up what a transaction and its subtransactions wrote until its last record. */
    private WrittenTransaction written(
            long xid, List<Long> subtransactions, Outcome outcome, @Nullable Instant time, Lsn from, Lsn end) {
        TreeSet<Long> xids = new TreeSet<>(subtransactions);
        xids.add(xid);
        var sum = new Object() {
            @Nullable
            Lsn first;

            long records;
            long bytes;
            int read;
        };
        awaitEach(
                log.forwards(
                        path.between(from, end.plus(1)),
                        facts -> facts.xids() != null
                                && facts.xids().least() <= xids.last()
                                && facts.xids().greatest() >= xids.first()),
                found -> {
                    boolean isLast = found.segment().start(size).equals(end.alignedDown(size.bytes()));
                    if (sum.first != null && !isLast && has(found, xids)) {
                        found.facts().transactions().stream()
                                .filter(one -> xids.contains(one.xid()))
                                .forEach(own -> {
                                    sum.records += own.records();
                                    sum.bytes += own.bytes();
                                });
                    } else if (isLast || has(found, xids) || ++sum.read <= MOST_COUNTED) {
                        awaitDone(log.records(found.segment(), record -> {
                            if (xids.contains(record.xid())
                                    && !record.start().lsn().isAfter(end)) {
                                sum.first = sum.first == null ? record.start().lsn() : sum.first;
                                sum.records++;
                                sum.bytes += record.totalLength();
                            }
                        }));
                    }
                });
        Lsn first = sum.first == null ? end : sum.first;
        RowSearch.Counted counted = counted(xids, first, end);
        return new WrittenTransaction(
                xid,
                outcome,
                path.at(first),
                path.at(end),
                time,
                sum.records,
                sum.bytes,
                subtransactions.size(),
                null,
                counted.tables(),
                counted.ddl(),
                counted.isComplete());
    }

    /** Damage in a backup, or in WAL that is needed only for names, must not hide the transaction. */
    private RowSearch.Counted counted(TreeSet<Long> xids, Lsn first, Lsn last) {
        try {
            return rows.ofTransaction(xids, first, last);
        } catch (RuntimeException unreadable) {
            if (!Unreadable.isDamagedOrWithoutKey(unreadable)) {
                throw unreadable;
            }
            return new RowSearch.Counted(List.of(), TransactionDdl.NONE, /* isComplete= */ false);
        }
    }
}
