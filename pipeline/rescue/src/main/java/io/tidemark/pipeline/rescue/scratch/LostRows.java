package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.quoted;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the statement of {@code --before} has taken from the extracted tables. A script holds that against the rows that are missing when it runs, and so
 * notices later work.
 *
 * @param accident null for other targets
 */
record LostRows(
        List<SourceTable> tables, RowProof proof, @Nullable RemovedObjects accident) {

    /** Returns for each table how many of the chosen rows it had at the target. */
    Map<String, Long> atTarget(ChosenRows chosen) {
        Map<String, Long> rows = new HashMap<>();
        tables.forEach(table -> table.members()
                .forEach(member -> rows.put(member.name(), chosen.count(member.name(), proof.rows(member.oid())))));
        return rows;
    }

    /**
     * Returns for each table how many of the chosen rows the accident has removed, as far as that is known.
     *
     * @param reader a session of {@link TableReader}
     * @param commit of the accident; null if it is not known
     */
    Map<String, Long> removed(PostgresConnection reader, ChosenRows chosen, @Nullable NextCommit commit) {
        Map<String, Long> all = atTarget(ChosenRows.ALL);
        Map<String, Long> lost = removed();
        lost.replaceAll((table, removed) -> {
            long rows = all.getOrDefault(table, 0L);
            long some = chosen.count(table, rows);
            if (some == rows || removed == 0) {
                return removed;
            }
            if (removed >= rows || commit == null) {
                return removed >= rows ? some : 0;
            }
            // The rows that the transaction deletes have its ID already. So have those that it updates or locks.
            // Then this gives the least possible number, and the script asks before it adds more.
            String marked = "count(*) FILTER (WHERE t.xmax = ANY (" + commit.xidArray() + "))";
            long within = chosen.aggregate(reader, table, marked).sum();
            long outside = ChosenRows.ALL.aggregate(reader, table, marked).sum() - within;
            return Math.max(0, Math.min(within, removed - outside));
        });
        return lost;
    }

    private Map<String, Long> removed() {
        Map<Long, RemovedObject> named = new HashMap<>();
        Stream.ofNullable(accident).flatMap(one -> one.objects().stream()).forEach(one -> named.put(one.oid(), one));
        Map<String, Long> lost = new HashMap<>();
        for (SourceTable table : tables) {
            RemovedObject.How how = named.containsKey(table.oid())
                    ? requireNonNull(named.get(table.oid())).how()
                    : null;
            // TRUNCATE ONLY leaves the children alone.
            boolean hasLostAll =
                    how == RemovedObject.How.DROPPED || (how == RemovedObject.How.TRUNCATED && !table.hasChildren());
            boolean hasLostSome = table.members().stream()
                    .map(member -> named.get(member.oid()))
                    .anyMatch(one -> one != null && one.how().isOfRows());
            for (SourceTable.Member member : table.members()) {
                RemovedObject own = named.get(member.oid());
                if (hasLostAll || (own != null && own.how() == RemovedObject.How.TRUNCATED)) {
                    lost.put(member.name(), proof.rows(member.oid()));
                } else if (hasLostSome) {
                    lost.put(
                            member.name(), own != null && own.how() == RemovedObject.How.ROWS_DELETED ? own.rows() : 0);
                }
            }
        }
        return lost;
    }

    /** Returns the column that the accident has dropped from the first table. */
    Optional<String> column() {
        return Optional.ofNullable(accident).stream()
                .flatMap(one -> one.objects().stream())
                .filter(one -> one.oid() == tables.get(0).oid())
                .flatMap(one -> Stream.ofNullable(one.column()))
                .findFirst();
    }

    /** Returns whether the table is still there after the accident, so that only its rows can be wanted. */
    boolean isOfRows() {
        return accident != null
                && accident.objects().stream()
                        .noneMatch(one -> one.how() == RemovedObject.How.DROPPED || accident.isDatabase());
    }

    /**
     * Fails if the dropped column has no values at the target.
     *
     * @param reader a session of {@link TableReader}
     */
    void requireValues(PostgresConnection reader) {
        String typed = column().orElse(null);
        List<String> spellings = typed == null ? List.of() : StoredNames.spellings(reader, typed);
        if (spellings.size() == 1
                && tables.get(0).stored().stream()
                        .allMatch(table -> awaitList(reader.rows("SELECT FROM ONLY " + table
                                        + " t WHERE num_nonnulls(t." + quoted(spellings.get(0)) + ") > 0 LIMIT 1"))
                                .isEmpty())) {
            throw nothing("column " + typed + " has no values");
        }
    }

    static RefusedForSafety nothing(String what) {
        return new RefusedForSafety(
                what + " at the target, so there is nothing to bring back; nothing was written",
                "the loss may be older: `tidemark wal find --dropped` and `tidemark wal find --table NAME` show earlier ones, and --time or --lsn goes there");
    }
}
