package io.tidemark.pipeline.search.find;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.search.rows.TableRows;
import io.tidemark.pipeline.search.rows.TransactionDdl;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction and its subtransactions wrote to the log.
 *
 * @param first where its first record begins
 * @param last where its last record begins
 * @param time when it ended; null if its end is not archived
 * @param records number of records; for very long transactions, some may not be counted
 * @param bytes size of these records, with page images
 * @param along the timeline that a restore must follow to include it; null if there is only one possible timeline
 * @param tables the rows that it changed, the table with the most first
 * @param rowsComplete false if rows were counted in only a part of its WAL
 */
public record WrittenTransaction(
        long xid,
        Outcome outcome,
        WalLocation first,
        WalLocation last,
        @Nullable Instant time,
        long records,
        long bytes,
        int subtransactions,
        @Nullable TimelineId along,
        List<TableRows> tables,
        TransactionDdl ddl,
        boolean rowsComplete) {

    public WrittenTransaction {
        tables = List.copyOf(tables);
    }

    public enum Outcome {
        COMMITTED,
        ABORTED,
        /** The end is not archived: the transaction still ran, or its server crashed. */
        NOT_ENDED
    }

    WrittenTransaction along(TimelineId timeline) {
        return new WrittenTransaction(
                xid, outcome, first, last, time, records, bytes, subtransactions, timeline, tables, ddl, rowsComplete);
    }

    /** A transaction as JSON shows it among events. */
    public record Shown(
            String event,
            @Nullable Instant time,
            long timeline,
            Lsn lsn,
            long xid,
            Outcome outcome,
            Lsn first,
            long records,
            long bytes,
            int subtransactions,
            List<TableRows.Shown> tables,
            List<String> ddl,
            boolean rowsComplete) {}

    public Shown shown() {
        return new Shown(
                "transaction",
                time,
                last.timeline().number(),
                last.lsn(),
                xid,
                outcome,
                first.lsn(),
                records,
                bytes,
                subtransactions,
                tables.stream().map(TableRows::shown).toList(),
                ddl.lines(),
                rowsComplete);
    }
}
