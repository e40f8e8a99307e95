package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.stops.MinimalWal;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A damaged WAL record on the way to the target. PostgreSQL takes such a record for the end of the WAL. It would then promote
 * the server too early, or end with an error. It does not get past the beginning of {@link MinimalWal} either.
 */
public final class DamagedRecord {
    private final ReplayedLog log;
    private final Draft draft;
    private final Lsn damage;
    private final Lsn segment;
    private String fault = "is damaged";

    /** @param damage where the record begins. It lies before the end of what recovery replays */
    public DamagedRecord(Draft draft, Lsn damage) {
        this.log = draft.log();
        this.draft = draft;
        this.damage = damage;
        this.segment = damage.alignedDown(draft.segmentSize().bytes());
    }

    /**
     * Fails with {@link IntegrityFailed} if the target lies after the damaged record. The error names the last transaction that
     * can be reached.
     */
    public void requireTarget(RecoveryGoal goal) {
        List<LastTransaction.End> ends = endsInSegment();
        if (!isReachedBefore(goal, ends)) {
            throw refused(
                    ends.isEmpty()
                            ? new LastTransaction(log, draft.backup(), segment).find()
                            : ends.get(ends.size() - 1));
        }
    }

    /** Returns the transactions that ended in the damaged segment before the damaged record. */
    private List<LastTransaction.End> endsInSegment() {
        List<LastTransaction.End> ends = new ArrayList<>();
        awaitDone(log.records(file(), record -> {
            Lsn lsn = record.start().lsn();
            if (lsn.equals(damage) && MinimalWal.beginsWith(record)) {
                fault = "sets wal_level = minimal";
            } else if (damage.equals(segment) && !record.previous().isValid()) {
                fault = GapCause.BREAK.words();
            }
            if (lsn.isBefore(damage)) {
                EndRecord.of(record).ifPresent(end -> ends.add(new LastTransaction.End(lsn, end.time())));
            }
        }));
        return ends;
    }

    private WalSegmentName file() {
        return draft.path().segmentAt(segment, draft.segmentSize());
    }

    /**
     * Returns whether recovery to a time ends before the damage: PostgreSQL ends it at the first later transaction. Other
     * targets that lie before the damage are found without this.
     */
    private boolean isReachedBefore(RecoveryGoal goal, List<LastTransaction.End> ends) {
        if (!(goal.target() instanceof RecoveryTarget.Time target)) {
            return false;
        }
        Instant passed = goal.inclusion() == RecoveryGoal.Inclusion.INCLUSIVE
                ? target.time()
                : target.time().minusNanos(1);
        return ends.stream().anyMatch(end -> end.time().isAfter(passed))
                || await(log.search(
                                draft.backup().redo(),
                                segment,
                                LogSpan.Order.NEWEST_FIRST,
                                facts -> facts.ends() != null
                                        && facts.ends().to().isAfter(passed))
                        .hasElements());
    }

    private IntegrityFailed refused(LastTransaction.End last) {
        Header backup = draft.backup();
        String nearest = last.lsn().isBefore(backup.stop().lsn())
                ? "nothing was committed between the backup and that record: --immediate"
                : "the last moment that can be reached is the transaction of " + TargetTime.setting(last.time())
                        + ": --lsn " + last.lsn();
        return new IntegrityFailed(
                "the record at " + damage + " in WAL " + file() + " on the way to the target " + fault
                        + ": recovery would end there",
                damage.isBefore(backup.stop().lsn())
                        ? "backup " + backup.label() + " needs it itself: choose another one with --backup"
                        : nearest);
    }
}
