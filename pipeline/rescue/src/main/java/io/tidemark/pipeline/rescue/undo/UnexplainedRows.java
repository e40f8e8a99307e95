package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the differences in one table that none of the listed transactions explains, and names the first ones in a refusal. */
final class UnexplainedRows {
    private static final int MOST_NAMED = 5;

    private final LoggedTransaction transaction;
    private final UndoTable table;
    private final boolean isNew;
    private final List<String> firstRemoved = new ArrayList<>();
    private final Map<Long, Long> writers = new LinkedHashMap<>();
    private final List<List<PageRange>> firstRanges = new ArrayList<>();
    private long removed;
    private long ranges;

    /** @param isNew whether the table was not among the chosen ones in the earlier state */
    UnexplainedRows(LoggedTransaction transaction, UndoTable table, boolean isNew) {
        this.isNew = isNew;
        this.transaction = transaction;
        this.table = table;
    }

    void removed(String ctid) {
        if (removed++ < MOST_NAMED) {
            firstRemoved.add(ctid);
        }
    }

    void written(long xmin) {
        if (writers.size() < MOST_NAMED || writers.containsKey(xmin)) {
            writers.merge(xmin, 1L, Long::sum);
        }
    }

    void differs(PageRange earlier, PageRange later) {
        if (ranges++ < MOST_NAMED) {
            firstRanges.add(List.of(earlier, later));
        }
    }

    /**
     * Blocks.
     *
     * @param reader on the earlier state
     * @param was null if that does not have the table's file
     */
    void requireNone(PostgresConnection reader, @Nullable UndoTable was) {
        List<String> details = new ArrayList<>();
        writers.forEach((xid, rows) -> details.add("transaction " + xid + " has written " + Plural.of(rows, "row")));
        if (was != null && removed > 0) {
            details.add("changed or deleted: " + Plural.of(removed, "row") + ", such as "
                    + named(reader, was, "t.ctid = ANY ('{\"" + String.join("\",\"", firstRemoved) + "\"}'::tid[])"));
        }
        for (List<PageRange> pair : firstRanges) {
            PageRange earlier = pair.get(0);
            long first = (long) earlier.number() * PageRange.PAGES;
            details.add("the pages " + first + " to " + (first + PageRange.PAGES - 1) + " have "
                    + Plural.of(earlier.rows(), "row") + " before, and "
                    + (earlier.rows() == pair.get(1).rows()
                            ? "not the same"
                            : pair.get(1).rows()) + " after"
                    + (was == null || earlier.rows() == 0
                            ? ""
                            : "; among them were "
                                    + named(reader, was, PageRange.condition(Integer.toString(earlier.number())))));
        }
        if (ranges > MOST_NAMED) {
            details.add("later pages differ too");
        }
        if (!details.isEmpty()) {
            details.addAll(0, isNew ? List.of("it was created or attached within the period") : List.of());
            throw refusal(details);
        }
    }

    /** A row's {@code xmax} shows a transaction that had changed it, and was still open. The key of an encrypted row must not reach a log. */
    private static String named(PostgresConnection reader, UndoTable was, String condition) {
        String name =
                was.isEncrypted() || was.key().isEmpty() ? "'ctid ' || t.ctid" : "left(" + was.identity() + ", 60)";
        List<QueryResult.Row> rows = awaitList(reader.rows("SELECT " + name + ", t.xmax FROM ONLY " + was.name()
                + " t WHERE " + condition + " ORDER BY t.xmax = '0', t.ctid LIMIT " + MOST_NAMED));
        String open = rows.stream()
                .map(row -> value(row, 1))
                .filter(xmax -> !xmax.equals("0"))
                .distinct()
                .collect(Collectors.joining(", "));
        return rows.stream().map(row -> ServerEncoding.shown(value(row, 0))).collect(Collectors.joining(", "))
                + (open.isEmpty() ? "" : ", which had been changed or locked by transaction " + open);
    }

    RefusedForSafety notThoseOfTheWal() {
        return refusal(List.of("the WAL of the listed transactions leads to other rows than the two states have"));
    }

    private RefusedForSafety refusal(List<String> details) {
        return new RefusedForSafety(
                table.shown() + " has changes that " + transaction.words() + " does not explain; nothing was written",
                details,
                "`tidemark wal find --xid N` shows a transaction, and --undo --xid N reverses it alone. Then undo the times before and after it."
                        + " Or load the whole table as it was beside today's: leave --undo out, and give --time and --load-as");
    }
}
