package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.Ddl;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rows that a committed transaction has changed, together with those of its subtransactions that were not rolled back.
 *
 * @param segment the segment in which the commit record begins
 * @param lsn start of the commit record
 * @param tables those that were searched for, the one with the most rows first
 * @param unsure those that may be among them, in the same order.
 * @param ddl what it has done to the tables that were searched for. Two of the three lists may be empty
 */
public record CommittedRows(
        WalSegmentName segment,
        Lsn lsn,
        long xid,
        Instant time,
        List<TableRows> tables,
        List<TableRows> unsure,
        List<Ddl> ddl) {
    public CommittedRows {
        tables = List.copyOf(tables);
        unsure = List.copyOf(unsure);
        ddl = List.copyOf(ddl);
    }

    public List<Ddl> truncated() {
        return ddl.stream().filter(one -> one.action() == Ddl.Action.TRUNCATED).toList();
    }

    /** Adds what the search for another table has found of the same transaction. */
    public CommittedRows and(CommittedRows other) {
        return new CommittedRows(
                segment, lsn, xid, time, both(tables, other.tables), both(unsure, other.unsure), both(ddl, other.ddl));
    }

    private static <T> List<T> both(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }

    /** Returns the sum of the tables that were searched for. */
    public long of(RowChange.Kind kind) {
        return tables.stream().mapToLong(table -> table.of(kind)).sum();
    }
}
