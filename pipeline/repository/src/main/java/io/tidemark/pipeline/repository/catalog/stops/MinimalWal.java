package io.tidemark.pipeline.repository.catalog.stops;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;

/**
 * Recognizes the record with which a server begins to write with {@code wal_level = minimal}. Such WAL lacks the rows of bulk loads, so recovery
 * ends there with an error. Source: PostgreSQL 17, {@code CheckRequiredParameterValues} (xlog.c).
 */
public final class MinimalWal {
    private MinimalWal() {}

    /** The metadata says only that a setting has changed. That is rare, so such a segment is read. */
    public static boolean mayBeginIn(LogFacts facts) {
        return facts.parameters() != null || facts.isCut(LogFacts.Part.PARAMETERS);
    }

    public static boolean beginsWith(WalRecord record) {
        return record.resourceManager().equals(RmgrId.XLOG)
                && record.isMainDataWhole()
                && MainData.of(record) instanceof XlogData.ParameterChange change
                && change.walLevel() == XlogData.WalLevel.MINIMAL;
    }
}
