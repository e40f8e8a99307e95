package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.RowChange;
import java.time.Instant;
import java.util.List;

/**
 * The rows that a committed transaction has changed, together with those of its subtransactions that were not rolled back.
 *
 * @param segment the segment in which the commit record begins
 * @param lsn start of the commit record
 * @param tables those that were searched for, the one with the most rows first
 * @param unsure those that may be among them, in the same order. One of the two lists may be empty
 */
public record CommittedRows(
        WalSegmentName segment, Lsn lsn, long xid, Instant time, List<TableRows> tables, List<TableRows> unsure) {
    public CommittedRows {
        tables = List.copyOf(tables);
        unsure = List.copyOf(unsure);
    }

    /** Returns the sum of the tables that were searched for. */
    public long of(RowChange.Kind kind) {
        return tables.stream().mapToLong(table -> table.of(kind)).sum();
    }
}
