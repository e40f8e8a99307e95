package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * Returns the time of records that have one: commits, aborts and restore points. PostgreSQL compares these with {@code
 * recovery_target_time}. Works also if the main data is incomplete.
 *
 * <p>Source: PostgreSQL 17, src/backend/access/transam/xlogrecovery.c, getRecordTimestamp.
 */
public final class RecordTime {
    private RecordTime() {}

    public static Optional<Instant> of(WalRecord record) {
        boolean isRestorePoint =
                record.resourceManager().equals(RmgrId.XLOG) && record.operation() == XlogReader.RESTORE_POINT;
        return isRestorePoint && record.mainData().remaining() >= Long.BYTES
                ? Optional.of(new Fields(record.mainData()).timestamp("time"))
                : EndRecord.of(record).map(EndRecord::time);
    }
}
