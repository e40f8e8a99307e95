package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.time.Instant;
import java.util.Optional;

/** The content of a record's main data. */
public sealed interface MainData permits XlogData, XactData, ObjectData, TdeData, NotRead {

    /** Reads the main data of a record. Never fails: the result is a {@link NotRead} if the data cannot be read. */
    static MainData of(WalRecord record) {
        RmgrId resourceManager = record.resourceManager();
        if (!MainDataReaders.know(resourceManager)) {
            return NotRead.of(record, NotRead.Reason.OTHER_RESOURCE_MANAGER, "");
        }
        // Of the records about transactions, the reader holds what is needed at any length.
        if (!record.isMainDataWhole() && !resourceManager.equals(RmgrId.XACT)) {
            return NotRead.of(
                    record, NotRead.Reason.TOO_LONG, record.mainDataLength() + " bytes of main data, not held whole");
        }
        return MainDataReaders.read(record);
    }

    /**
     * Returns the time of a commit, an abort or a restore point. PostgreSQL compares these with {@code recovery_target_time}. Source:
     * PostgreSQL 17, {@code getRecordTimestamp} (xlogrecovery.c).
     */
    static Optional<Instant> timeOf(WalRecord record) {
        boolean isRestorePoint =
                record.resourceManager().equals(RmgrId.XLOG) && record.operation() == XlogReader.RESTORE_POINT;
        return isRestorePoint && record.mainData().remaining() >= Long.BYTES
                ? Optional.of(Fields.of(record).timestamp("time"))
                : EndRecord.of(record).map(EndRecord::time);
    }
}
