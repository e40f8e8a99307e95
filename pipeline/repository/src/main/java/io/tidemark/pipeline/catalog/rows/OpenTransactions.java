package io.tidemark.pipeline.catalog.rows;

import io.tidemark.pipeline.catalog.names.TableNames;
import io.tidemark.pipeline.wal.RowChange;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Counts the rows of each transaction and subtransaction until it ends. For one thread. */
final class OpenTransactions {

    private final Map<Long, Map<TableNames.Id, Counts>> open = new HashMap<>();

    /** Transactions that have taken a row out of one partition, and insert it into another one next. */
    private final Set<Long> moving = new HashSet<>();

    private static final class Counts {
        private TableNames.Table table;
        private long inserted;
        private long updated;
        private long deleted;

        Counts(TableNames.Table table) {
            this.table = table;
        }
    }

    /** Takes each change of any table, and returns whether it is only the second half of a move between partitions. */
    boolean completesMove(long xid, RowChange change) {
        if (change.isMove()) {
            moving.add(xid);
            return false;
        }
        return change.kind() == RowChange.Kind.INSERTED && !moving.isEmpty() && moving.remove(xid);
    }

    void add(long xid, TableNames.Table table, RowChange change) {
        Counts counts = open.computeIfAbsent(xid, first -> new HashMap<>(2))
                .computeIfAbsent(table.id(), first -> new Counts(table));
        counts.table = table;
        switch (change.kind()) {
            case INSERTED -> counts.inserted += change.rows();
            case UPDATED -> counts.updated += change.rows();
            case DELETED -> counts.deleted += change.rows();
        }
    }

    /** Forgets a transaction with its subtransactions, and returns what they have changed. */
    List<TableRows> end(long xid, Collection<Long> subtransactions) {
        if (open.isEmpty() && moving.isEmpty()) {
            return List.of();
        }
        Map<TableNames.Id, TableRows> sums = new HashMap<>();
        Stream.concat(Stream.of(xid), subtransactions.stream()).forEach(one -> {
            moving.remove(one);
            Map<TableNames.Id, Counts> tables = open.remove(one);
            if (tables != null) {
                tables.forEach((id, counts) -> sums.merge(
                        id,
                        new TableRows(counts.table, counts.inserted, counts.updated, counts.deleted),
                        OpenTransactions::sum));
            }
        });
        return sums.values().stream()
                .filter(one -> one.inserted() > 0 || one.updated() > 0 || one.deleted() > 0)
                .sorted(TableRows.LARGEST_FIRST)
                .toList();
    }

    private static TableRows sum(TableRows a, TableRows b) {
        return new TableRows(
                b.table(), a.inserted() + b.inserted(), a.updated() + b.updated(), a.deleted() + b.deleted());
    }

    /**
     * Returns whether one of the transactions may end in a segment. A subtransaction ends in a record of its parent, which has an earlier
     * ID. IDs wrap around, so they are compared by their difference.
     */
    boolean mayEndIn(LogFacts facts) {
        LogFacts.XidRange xids = facts.xids();
        if (open.isEmpty() || facts.isCut(LogFacts.Part.ENDS)) {
            return !open.isEmpty();
        }
        // If the header of the last record continues in the next segment, that record is not among the ends.
        return xids != null
                && (facts.ends() != null || !facts.changed().isExact())
                && open.keySet().stream()
                        .anyMatch(xid -> (int) (xids.least() - xid) <= 0 || (int) (xids.greatest() - xid) <= 0);
    }

    /** Returns the IDs of the transactions that have not ended, ascending. */
    List<Long> xids() {
        return open.keySet().stream().sorted().toList();
    }
}
