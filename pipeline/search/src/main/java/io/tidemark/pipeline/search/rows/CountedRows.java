package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.names.Inheritance;
import io.tidemark.pipeline.search.names.TableNames;
import java.util.List;
import java.util.stream.Collectors;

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

    Inheritance.Below belongs(Inheritance commit) {
        return belonging.at(commit, owner.id(), last);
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

    private CountedRows and(CountedRows other) {
        inserted += other.inserted;
        updated += other.updated;
        deleted += other.deleted;

        if (other.last.isAfter(last)) {
            names = other.names;
            last = other.last;
        }
        return this;
    }

    /** Adds up the counts of each table, and leaves out the tables in which nothing is left. */
    static List<CountedRows> summed(List<CountedRows> all) {
        return all.stream().collect(Collectors.toMap(one -> one.owner, one -> one, CountedRows::and)).values().stream()
                .filter(one -> one.inserted > 0 || one.updated > 0 || one.deleted > 0)
                .toList();
    }

    /** Returns the tables with the names that they had at their last change, the one with the most rows first. Blocks. */
    static List<TableRows> named(List<CountedRows> all) {
        return all.stream()
                .map(one -> new TableRows(one.names.table(one.owner, one.last), one.inserted, one.updated, one.deleted))
                .sorted(TableRows.LARGEST_FIRST)
                .toList();
    }
}
