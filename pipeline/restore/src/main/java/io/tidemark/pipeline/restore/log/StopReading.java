package io.tidemark.pipeline.restore.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads records in their order, and decides as PostgreSQL does at which of them recovery stops. Not thread-safe.
 *
 * <p>Source: PostgreSQL 17, {@code recoveryStopsBefore} and {@code recoveryStopsAfter} (xlogrecovery.c).
 */
public final class StopReading implements Consumer<WalRecord> {

    private final RecoveryTarget target;
    private final boolean inclusive;
    private final Lsn consistent;
    /** The marks of statements that have not committed, by database. */
    private final Map<Long, Lsn> marks = new LinkedHashMap<>();
    /** The database whose files a transaction has removed. */
    private final Map<Long, Long> dropping = new HashMap<>();

    private Lsn lastCommit = Lsn.INVALID;
    private @Nullable Lsn position;

    /** @param consistent the end of the backup */
    public StopReading(RecoveryGoal goal, Lsn consistent) {
        this.target = goal.target();
        this.inclusive = goal.inclusion() == RecoveryGoal.Inclusion.INCLUSIVE;
        this.consistent = consistent;
    }

    @Override
    public void accept(WalRecord record) {
        if (position != null) {
            return;
        }
        boolean isTarget = isTarget(record);
        if (isTarget && stopsBefore()) {
            position = record.start().lsn();
            return;
        }
        replay(record);
        if (isTarget) {
            position = record.end();
        }
    }

    private boolean isTarget(WalRecord record) {
        Lsn lsn = record.start().lsn();
        return switch (target.kind()) {
            case LATEST -> false;
            case IMMEDIATE -> !lsn.isBefore(consistent);
            case LSN -> !lsn.isBefore(((RecoveryTarget.Position) target).lsn());
            case TIME -> EndRecord.of(record).filter(end -> isPast(end.time())).isPresent();
            case XID ->
                EndRecord.commit(record)
                        .filter(commit -> commit.xid() == ((RecoveryTarget.Transaction) target).xid())
                        .isPresent();
            case NAME ->
                MainData.of(record) instanceof XlogData.RestorePoint point
                        && point.name().equals(((RecoveryTarget.Name) target).name());
        };
    }

    /** Whether a transaction that ends at this time stops a recovery to a time. */
    public boolean isPast(Instant ended) {
        return target instanceof RecoveryTarget.Time time
                && (inclusive ? ended.isAfter(time.time()) : !ended.isBefore(time.time()));
    }

    private boolean stopsBefore() {
        return !inclusive
                || target.kind() == RecoveryTarget.Kind.TIME
                || target.kind() == RecoveryTarget.Kind.IMMEDIATE;
    }

    private void replay(WalRecord record) {
        Lsn lsn = record.start().lsn();
        CatalogChanges.invalidatedDatabase(record).ifPresent(database -> marks.putIfAbsent(database, lsn));
        if (MainData.of(record) instanceof ObjectData.DropDatabase drop && record.xid() != 0) {
            dropping.put(record.xid(), drop.database());
        } else if (EndRecord.mustNotBeLost(record)) {
            lastCommit = lsn;
            Long dropped = dropping.remove(record.xid());
            if (dropped != null) {
                marks.remove(dropped);
            }
        }
    }

    /** Whether recovery stops among these records. */
    public boolean isReached() {
        return position != null;
    }

    /** Whether recovery has replayed a commit among these records. */
    public boolean hasCommit() {
        return lastCommit.isValid();
    }

    /** Returns the result for the records so far. */
    public RecoveryStop stop() {
        return new RecoveryStop(position, firstMark(lastCommit::isBefore), firstMark(lastCommit::isAfter));
    }

    private RecoveryStop.@Nullable Mark firstMark(Predicate<Lsn> wanted) {
        return marks.entrySet().stream()
                .filter(mark -> wanted.test(mark.getValue()))
                .map(mark -> new RecoveryStop.Mark(mark.getKey(), mark.getValue()))
                .findFirst()
                .orElse(null);
    }
}
