package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.LoggedOutcomes;
import io.tidemark.pipeline.search.names.TableNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Counts the rows of each transaction and subtransaction until it ends. For one thread. */
final class OpenTransactions {
    private final Map<Long, Open> open = new HashMap<>();

    /** Transactions that have taken a row out of one partition, and insert it into another one next. */
    private final Set<Long> moving = new HashSet<>();

    /** @param first where the first record begins that was counted */
    private record Open(Lsn first, Map<Part, CountedRows> tables) {}

    /** @param since tells the rows before a change of the partitions from those after it */
    record Part(TableNames.Owner owner, Lsn since) {}

    /** Takes each change of any table, and returns whether it is only the second half of a move between partitions. */
    boolean completesMove(long xid, RowChange change) {
        if (change.isMove()) {
            moving.add(xid);
            return false;
        }
        return change.kind() == RowChange.Kind.INSERTED && !moving.isEmpty() && moving.remove(xid);
    }

    /** Returns the counts of one transaction in one table, to which the caller adds a change. */
    CountedRows of(long xid, Part part, TableNames names, Lsn at, Belonging belonging) {
        return open.computeIfAbsent(xid, first -> new Open(at, new HashMap<>(2)))
                .tables()
                .computeIfAbsent(part, first -> new CountedRows(part.owner(), names, at, belonging));
    }

    /** Forgets a transaction with its subtransactions, and returns what they have changed. */
    List<CountedRows> end(List<Long> xids) {
        if (open.isEmpty() && moving.isEmpty()) {
            return List.of();
        }
        List<CountedRows> all = new ArrayList<>();
        for (Long xid : xids) {
            moving.remove(xid);
            Open ended = open.remove(xid);
            if (ended != null) {
                all.addAll(ended.tables().values());
            }
        }
        return all;
    }

    /** Returns the IDs of the transactions that have not ended. */
    Set<Long> xids() {
        return Collections.unmodifiableSet(open.keySet());
    }

    /** Returns the transaction that began last of those that may still commit. Blocks. */
    Optional<Long> lastRunning(LoggedOutcomes outcomes) {
        return open.entrySet().stream()
                .sorted(Comparator.comparing(
                                (Map.Entry<Long, Open> one) -> one.getValue().first())
                        .reversed())
                .filter(one ->
                        !outcomes.isAbandoned(one.getKey(), one.getValue().first()))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
