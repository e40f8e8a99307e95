package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Answers which transactions a period of time has on one path, and what they have done to a table. A transaction belongs to the period in which it commits, with all
 * its records, however early it wrote them. For one thread; the methods block.
 */
public final class PeriodSearch {
    private final ArchivedLog log;
    private final ArchivedPath path;
    private final TimeWindow window;
    private final Lsn begin;
    private final Lsn end;
    private final Lsn firstRecord;

    /** Where the first and the last commit of the period begin, whatever they have changed. */
    public record Commits(Lsn first, Lsn last) {}

    public PeriodSearch(ArchivedLog log, ArchivedPath path, TimeWindow window) {
        this.log = log;
        this.path = path;
        this.window = window;
        this.begin = window.begin(log, path);
        this.end = window.end(log, path);
        this.firstRecord = begin.isValid() && begin.isBefore(end) ? findFirstRecord() : begin;
    }

    /** IDs are handed out in order, so no record of a transaction is earlier than the first one with this ID or a later one. */
    private Lsn findFirstRecord() {
        AtomicReference<LogFacts.@Nullable XidRange> oldest = new AtomicReference<>();
        awaitEach(
                log.forwards(path.between(begin, end), facts -> facts.xids() != null && mayHaveCommitInWindow(facts)),
                found -> oldest.accumulateAndGet(
                        found.facts().xids(),
                        (known, next) -> known == null || isOlder(requireNonNull(next), known) ? next : known));
        LogFacts.XidRange xids = oldest.get();
        if (xids == null || xids.wraps()) {
            return xids == null ? begin : Lsn.INVALID;
        }
        return awaitOptional(log.forwards(
                                path.between(Lsn.INVALID, begin),
                                facts -> facts.xids() != null && facts.xids().reaches(xids.least()))
                        .next())
                .map(found -> found.segment().start(path.size()))
                .orElse(begin);
    }

    private static boolean isOlder(LogFacts.XidRange one, LogFacts.XidRange other) {
        return !other.wraps() && (one.wraps() || (int) (one.least() - other.least()) < 0);
    }

    private boolean mayHaveCommitInWindow(LogFacts facts) {
        LogFacts.Ends ends = facts.ends();
        return facts.mayLackAnEnd()
                || (ends != null
                        && !ends.to().isBefore(window.from())
                        && !ends.from().isAfter(window.to()));
    }

    /** Returns a position that is not after any record of the period's transactions, as far as the archive has them. */
    public Lsn firstRecord() {
        Lsn archived = path.spans().get(0).first().start(path.size());
        return firstRecord.isAfter(archived) ? firstRecord : archived;
    }

    /** Returns the segments that have those records. */
    List<LogSpan> spans() {
        return begin.isBefore(end) ? path.between(firstRecord, end) : List.of();
    }

    /** Passes on each transaction of the period that has changed a table, in the order of the commits. */
    public RowSearch.Searched ofTable(RowSearch rows, WantedRows wanted, Consumer<CommittedRows> within) {
        return rows.ofTable(wanted, firstRecord, end, commit -> {
            if (window.contains(commit.time())) {
                within.accept(commit);
            }
        });
    }

    /**
     * Passes on each transaction that has changed a table between the ends of the period. Two that commit at the same moment may be logged in the other order,
     * so a few may have a time outside of it. A transaction that has not ended is no doubt here.
     */
    public RowSearch.Searched between(
            Commits ends, RowSearch rows, WantedRows wanted, Consumer<CommittedRows> commits) {
        Lsn until = reachesTheEnd()
                ? path.spans().get(path.spans().size() - 1).last().end(path.size())
                : end;
        return rows.ofTable(wanted, firstRecord, until, commit -> {
            if (!commit.lsn().isBefore(ends.first()) && !commit.lsn().isAfter(ends.last())) {
                commits.accept(commit);
            }
        });
    }

    /** Returns whether the archive has no commit or abort after the period. */
    public boolean reachesTheEnd() {
        return end.equals(LogSpan.END);
    }

    /** Returns empty if nothing was committed in the period. It reads only the times of commits, and does not depend on {@link #ofTable}. */
    public Optional<Commits> commits() {
        if (!begin.isBefore(end)) {
            return Optional.empty();
        }
        List<LogSpan> spans = path.between(begin, end);
        NavigableSet<Lsn> first = commitsOfFirst(log.forwards(spans, this::mayHaveCommitInWindow));
        NavigableSet<Lsn> last = commitsOfFirst(log.backwards(spans, this::mayHaveCommitInWindow));
        return first.isEmpty() || last.isEmpty()
                ? Optional.empty()
                : Optional.of(new Commits(first.first(), last.last()));
    }

    /** Returns the period's commits in the first of these segments that has any. */
    private NavigableSet<Lsn> commitsOfFirst(Flux<SegmentLog> segments) {
        NavigableSet<Lsn> found = new TreeSet<>();
        awaitFirst(segments, segment -> {
            awaitDone(log.records(
                    segment.segment(),
                    record -> EndRecord.commit(record)
                            .filter(commit -> window.contains(commit.time()))
                            .ifPresent(commit -> found.add(commit.lsn()))));
            return !found.isEmpty();
        });
        return found;
    }

    /** Returns the error for a segment that may have records of the period, and that a search has skipped; see {@link ArchivedLog#firstUnreadable}. */
    public Optional<TidemarkException> skipped(String matters, String hint) {
        return log.firstUnreadable(segment -> segment.end(path.size()).isAfter(firstRecord), matters, hint);
    }
}
