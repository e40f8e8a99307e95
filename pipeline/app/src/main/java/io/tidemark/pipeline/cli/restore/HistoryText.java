package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.undo.History;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.rows.TableRows;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints what {@code extract --undo --dry-run} has found.
 *
 * @param transactions those that have changed the chosen rows, the oldest first
 */
record HistoryText(List<Listed> transactions, History history, ZoneId here) {

    /**
     * A transaction of the undo, as {@code --json} prints it.
     *
     * @param tables with all rows that it has changed there, chosen or not
     * @param summary null unless it is a dry run
     */
    record Listed(
            long xid,
            Instant time,
            Lsn lsn,
            List<TableRows.Shown> tables,
            List<String> truncated,
            boolean undone,
            @Json.Inline History.@Nullable Summary summary,
            @Json.Hidden String what) {

        static Listed of(long xid, Instant time, Lsn lsn, List<TableRows> tables, List<Ddl> ddl) {
            List<String> truncated = ddl.stream()
                    .filter(one -> one.action() == Ddl.Action.TRUNCATED)
                    .map(one -> one.relation().toString())
                    .toList();
            return new Listed(
                    xid,
                    time,
                    lsn,
                    tables.stream().map(TableRows::shown).toList(),
                    truncated,
                    /* undone= */ true,
                    null,
                    Stream.concat(
                                    truncated.stream().map(table -> table + ": truncated"),
                                    tables.stream().map(rows -> rows.table() + ": " + TableRows.counts(rows::of)))
                            .collect(Collectors.joining("; ")));
        }

        Listed staying() {
            return new Listed(xid, time, lsn, tables, truncated, /* undone= */ false, summary, what);
        }

        Listed with(History.@Nullable Summary found) {
            return new Listed(xid, time, lsn, tables, truncated, undone, found, what);
        }
    }

    /** If the user has chosen rows or columns, only the transactions that have changed them are of interest. */
    static HistoryText of(List<Listed> all, History history, Undo.Request request) {
        return new HistoryText(
                all.stream()
                        .map(one -> one.with(history.transactions().get(one.xid())))
                        .filter(one -> !request.isPartial() || one.summary() != null)
                        .toList(),
                history,
                ZoneId.systemDefault());
    }

    /** @param verbatim for the lines with values of rows */
    void print(Output out, Output verbatim) {
        List<History.Row> rows = history.rows();
        if (transactions.isEmpty()) {
            out.println(
                    "None of these transactions has changed the chosen rows. Without --undo, extract writes them as they were at --time.");
            return;
        }
        if (rows == null) {
            list().print(verbatim);
        } else {
            changes(rows).print(verbatim);
            rows.forEach(row -> printValues(row, verbatim));
            verbatim.println();
        }
        if (hasDoubtfulColumns()) {
            out.println(
                    "A column with ? differs between the two ends, and the WAL does not show which transaction has changed it.");
        }
        if (history.hidesKeys()) {
            out.println("Keys are left out, because pg_tde encrypts them and the output is a file.");
        }
        out.println(Plural.of(transactions.stream().filter(Listed::undone).count(), "transaction") + " to undo. "
                + "--leave-out XID,XID keeps single ones of a period. --where CONDITION chooses rows, and shows the values of up to "
                + History.MOST_ROWS + ".");
    }

    private boolean hasDoubtfulColumns() {
        List<History.Row> rows = history.rows();
        return (rows == null
                        ? history.transactions().values().stream().map(History.Summary::columns)
                        : rows.stream().flatMap(row -> row.changes().stream()).map(History.Change::columns))
                .anyMatch(columns -> !columns.possibly().isEmpty());
    }

    private TextTable list() {
        TextTable table = new TextTable("time", "xid", "", "what", "columns", "first keys");
        for (Listed one : transactions) {
            History.Summary summary = one.summary();
            row(
                    table,
                    one,
                    one.what(),
                    summary == null ? "" : columns(summary.columns()),
                    summary == null || summary.firstKeys().isEmpty()
                            ? ""
                            : String.join(" ", summary.firstKeys()) + (summary.hasMoreKeys() ? " ..." : ""));
        }
        return table;
    }

    private TextTable changes(List<History.Row> rows) {
        Map<Long, List<String[]>> byXid = new HashMap<>();
        for (History.Row row : rows) {
            row.changes()
                    .forEach(change -> byXid.computeIfAbsent(change.xid(), first -> new ArrayList<>())
                            .add(new String[] {
                                row.table() + " " + row.key(),
                                change.action().name().toLowerCase(Locale.ROOT),
                                columns(change.columns())
                            }));
        }
        TextTable table = new TextTable("time", "xid", "", "row", "change", "columns");
        transactions.forEach(one -> byXid.getOrDefault(one.xid(), List.of()).forEach(cells -> row(table, one, cells)));
        return table;
    }

    private void row(TextTable table, Listed one, String... rest) {
        table.row(
                TargetTime.print(one.time(), here),
                Long.toString(one.xid()),
                one.undone() ? "undo" : "stays",
                rest[0],
                rest[1],
                rest[2]);
    }

    private static String columns(History.Columns columns) {
        return Stream.concat(
                        columns.certain().stream(), columns.possibly().stream().map(name -> name + "?"))
                .collect(Collectors.joining(", "));
    }

    /** Long values would make each line as wide as they are, so a column has only one line, and shows the later value only if it differs. */
    private static void printValues(History.Row row, Output verbatim) {
        Map<String, String> before = row.before();
        Map<String, String> after = row.after();
        verbatim.println();
        verbatim.println(Printable.of(row.table() + " " + row.key()
                + (before == null
                        ? ", which was not there before"
                        : after == null ? ", which is gone after" : ", before -> after")));
        TextTable table = null;
        for (String column : row.columns()) {
            String old = before == null ? null : value(before, column);
            String now = after == null ? null : value(after, column);
            String[] cells = {
                "  " + column,
                old == null || now == null || old.equals(now) ? Objects.toString(old, now) : old + " -> " + now
            };
            if (table == null) {
                table = new TextTable(cells);
            } else {
                table.row(cells);
            }
        }
        if (table != null) {
            table.print(verbatim);
        }
    }

    private static String value(Map<String, String> values, String column) {
        String value = values.get(column);
        return value == null ? "NULL" : value.isEmpty() || value.equals("NULL") ? "'" + value + "'" : value;
    }
}
