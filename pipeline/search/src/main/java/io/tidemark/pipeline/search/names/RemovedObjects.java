package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The objects that one transaction dropped or truncated, or in which it deleted or updated rows.
 *
 * @param segment the segment in which the record begins
 * @param lsn start of the commit record; for DROP DATABASE, start of the record that removes the files, which comes earlier
 * @param time of the commit; null if a database was dropped and the archive has no commit of that
 * @param database OID
 * @param databaseName null if it is not known
 * @param objects tables first, then sorted by kind and name
 */
public record RemovedObjects(
        WalSegmentName segment,
        Lsn lsn,
        long xid,
        @Nullable Instant time,
        long database,
        @Nullable String databaseName,
        List<RemovedObject> objects) {
    public RemovedObjects {
        objects = List.copyOf(objects);
    }

    /** Whether a whole database was dropped. */
    public boolean isDatabase() {
        return objects.get(0).how() == RemovedObject.How.DATABASE_DROPPED;
    }

    public RemovedObjects at(Instant committed) {
        return new RemovedObjects(segment, lsn, xid, committed, database, databaseName, objects);
    }

    RemovedObjects in(@Nullable String name) {
        return new RemovedObjects(segment, lsn, xid, time, database, name, objects);
    }

    public RemovedObjects with(List<RemovedObject> others) {
        return new RemovedObjects(segment, lsn, xid, time, database, databaseName, others);
    }
}
