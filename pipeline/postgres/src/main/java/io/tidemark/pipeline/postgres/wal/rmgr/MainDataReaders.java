package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import org.jspecify.annotations.Nullable;

/** Chooses the reader for each resource manager. */
final class MainDataReaders {
    private MainDataReaders() {}

    static boolean know(RmgrId resourceManager) {
        return resourceManager.equals(RmgrId.XLOG)
                || resourceManager.equals(RmgrId.XACT)
                || resourceManager.equals(RmgrId.TDE)
                || ObjectReader.knows(resourceManager);
    }

    /** @param record of a {@linkplain #know known} resource manager */
    static MainData read(WalRecord record) {
        Fields fields = Fields.of(record);
        try {
            MainData found = read(record, fields);
            if (found == null) {
                return NotRead.of(record, NotRead.Reason.UNKNOWN_OPERATION, "");
            }
            fields.requireEnd();
            return found;
        } catch (Fields.Malformed e) {
            return NotRead.of(record, NotRead.Reason.MALFORMED, e.detail());
        }
    }

    private static @Nullable MainData read(WalRecord record, Fields fields) {
        RmgrId resourceManager = record.resourceManager();
        if (resourceManager.equals(RmgrId.XLOG)) {
            return XlogReader.read(record, fields);
        }
        if (resourceManager.equals(RmgrId.XACT)) {
            return XactReader.read(record, fields);
        }
        return resourceManager.equals(RmgrId.TDE) ? TdeReader.read(record, fields) : ObjectReader.read(record, fields);
    }
}
