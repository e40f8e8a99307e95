package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.pipeline.postgres.wal.log.LogFacts.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the transactions that wrote the most. Of the ended ones, only the largest are kept in memory. */
final class LargestTransactions {
    private static final int MOST_ENDED = 512;

    private final Map<Long, Written> running = new HashMap<>();
    private final List<Transaction> ended = new ArrayList<>();
    /** An ended transaction that wrote no more than this is not among the largest. */
    private long least;
    /** The last transaction, because most records belong to the same transaction as the record before. */
    private long lastXid;

    private Written byLast = new Written();

    /** What one transaction wrote. */
    private static final class Written {
        private long records;
        private long bytes;
    }

    /** Adds a record of a transaction. */
    void wrote(long xid, int bytes) {
        if (xid != lastXid) {
            lastXid = xid;
            byLast = running.computeIfAbsent(xid, first -> new Written());
        }
        byLast.records++;
        byLast.bytes += bytes;
    }

    void end(long xid) {
        lastXid = 0;
        Written sum = running.remove(xid);
        if (sum == null || sum.bytes <= least) {
            return;
        }
        ended.add(new Transaction(xid, sum.records, sum.bytes));
        if (ended.size() > MOST_ENDED) {
            List<Transaction> largest = LogFacts.largest(ended);
            ended.clear();
            ended.addAll(largest);
            least = largest.get(largest.size() - 1).bytes();
        }
    }

    /** Returns the largest transactions, the largest first. */
    List<Transaction> largest() {
        List<Transaction> all = new ArrayList<>(ended);
        running.forEach((xid, sum) -> all.add(new Transaction(xid, sum.records, sum.bytes)));
        return LogFacts.largest(all);
    }
}
