package io.tidemark.pipeline.catalog.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.names.TableNames;
import io.tidemark.pipeline.wal.RowChange;
import java.util.List;

/** The rows that one transaction has changed in one table. The table gets its name only after the commit, because that may take a request. */
final class CountedRows {
    private final TableNames.Owner owner;
    private long inserted;
    private long updated;
    private long deleted;
    private TableNames names;
    private Lsn last;
    private Belonging belonging;

    CountedRows(TableNames.Owner owner, TableNames names, Lsn at, Belonging belonging) {
        this.owner = owner;
        this.names = names;
        this.last = at;
        this.belonging = belonging;
    }

    TableNames.Owner owner() {
        return owner;
    }

    Belonging belonging() {
        return belonging;
    }

    /** @param known the names of the stretch that has the record */
    void add(RowChange change, TableNames known, Lsn at, Belonging now) {
        switch (change.kind()) {
            case INSERTED -> inserted += change.rows();
            case UPDATED -> updated += change.rows();
            case DELETED -> deleted += change.rows();
        }
        names = known;
        last = at;
        belonging = belonging.and(now);
    }

    /** Adds the rows of a subtransaction in the same table. */
    CountedRows and(CountedRows other) {
        inserted += other.inserted;
        updated += other.updated;
        deleted += other.deleted;
        belonging = belonging.and(other.belonging);
        if (other.last.isAfter(last)) {
            names = other.names;
            last = other.last;
        }
        return this;
    }

    boolean isEmpty() {
        return inserted <= 0 && updated == 0 && deleted == 0;
    }

    /** Returns the tables with the names that they had at their last change, the one with the most rows first. Blocks. */
    static List<TableRows> named(List<CountedRows> all) {
        return all.stream()
                .map(one -> new TableRows(one.names.table(one.owner, one.last), one.inserted, one.updated, one.deleted))
                .sorted(TableRows.LARGEST_FIRST)
                .toList();
    }
}
