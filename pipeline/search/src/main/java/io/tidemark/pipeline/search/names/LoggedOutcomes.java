package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds in the WAL whether transactions have committed. It reads a segment only when it is asked, and remembers the answers. For one thread;
 * the methods block.
 */
public final class LoggedOutcomes {
    private final ArchivedLog log;
    private final List<LogSpan> way;

    /** The transactions whose ends are noted whenever a segment is read. */
    private final Set<Long> expected = new HashSet<>();

    private final Map<Long, Optional<Lsn>> commits = new HashMap<>();

    /** The transactions that were seen to be prepared, and not to end. */
    private final Set<Long> prepared = new HashSet<>();

    /** @param way spans of one path through the timelines, the oldest first */
    public LoggedOutcomes(ArchivedLog log, List<LogSpan> way) {
        this.log = log;
        this.way = way;
    }

    /**
     * Returns whether a transaction or its parent may have a record in a segment. A parent has an earlier ID. IDs wrap around, so they are
     * compared by their difference.
     */
    private static boolean mayHave(LogFacts facts, long xid) {
        LogFacts.XidRange xids = facts.xids();
        return xids != null && ((int) (xids.least() - xid) <= 0 || (int) (xids.greatest() - xid) <= 0);
    }

    /** Returns whether one of some transactions or subtransactions may end in a segment. */
    public static boolean mayEndIn(LogFacts facts, Collection<Long> open) {
        if (open.isEmpty() || facts.isCut(LogFacts.Part.ENDS)) {
            return !open.isEmpty();
        }
        // If the header of the last record continues in the next segment, that record is not among the ends.
        return (facts.ends() != null || !facts.changed().isExact())
                && open.stream().anyMatch(xid -> mayHave(facts, xid));
    }

    /** Says that a question about this transaction may come. */
    void expect(long xid) {
        expected.add(xid);
    }

    /** Takes a commit that the metadata of a segment shows. */
    void add(long xid, Lsn commit) {
        commits.put(xid, Optional.of(commit));
    }

    /**
     * Returns where the record begins that commits a transaction or subtransaction. Empty if it was rolled back, if its server crashed, or if
     * it has not ended yet.
     *
     * @param from a position before its end
     */
    Optional<Lsn> commitOf(long xid, Lsn from) {
        if (!commits.containsKey(xid)) {
            expect(xid);
            // COMMIT PREPARED has no ID in its header. If it continues in the next segment, the metadata only says that
            // it may remove files.
            awaitFirst(
                    log.forwards(
                            LogSpan.between(way, from, LogSpan.END, log.segmentSize()),
                            facts -> mayHave(facts, xid) || facts.isCut(LogFacts.Part.REMOVALS)),
                    found -> {
                        awaitDone(log.recordsIfReadable(found.segment(), this::take, file -> false));
                        return commits.containsKey(xid);
                    });
        }
        return commits.computeIfAbsent(xid, any -> Optional.empty());
    }

    private void take(WalRecord record) {
        if (XactOperation.of(record) == XactOperation.PREPARE
                && MainData.of(record) instanceof XactData.Prepare prepare) {
            prepared.add(prepare.xid());
        }
        EndRecord.of(record).ifPresent(end -> {
            prepared.remove(end.xid());
            Optional<Lsn> commit = end.isCommit() ? Optional.of(end.lsn()) : Optional.empty();
            end.xids().stream().filter(expected::contains).forEach(one -> commits.put(one, commit));
        });
    }

    /**
     * Returns whether a transaction is over without a commit. After a crash or a failover no record says so, but the next checkpoint
     * names the oldest transaction that still runs.
     *
     * @param from a position before its end
     */
    public boolean isAbandoned(long xid, Lsn from) {
        AtomicBoolean isOver = new AtomicBoolean();
        Consumer<WalRecord> checkpoints = record -> {
            if (record.resourceManager().equals(RmgrId.XLOG)
                    && MainData.of(record) instanceof XlogData.Checkpoint checkpoint) {
                // A checkpoint at a shutdown or after a crash names none, because only prepared transactions outlive
                // it.
                long oldest = checkpoint.kind() == XlogData.CheckpointKind.SHUTDOWN
                        ? checkpoint.nextXid()
                        : checkpoint.oldestActiveXid();
                isOver.set(oldest != 0 && (int) (oldest - xid) > 0);
            }
        };
        awaitOptional(log.backwards(
                                LogSpan.between(way, from, LogSpan.END, log.segmentSize()),
                                facts -> !facts.checkpoints().isEmpty() || facts.isCut(LogFacts.Part.CHECKPOINTS))
                        .next())
                .ifPresent(found -> awaitDone(log.recordsIfReadable(found.segment(), checkpoints, file -> false)));
        return isOver.get()
                && commitOf(xid, from).isEmpty()
                && prepared.stream().noneMatch(one -> (int) (one - xid) <= 0);
    }
}
