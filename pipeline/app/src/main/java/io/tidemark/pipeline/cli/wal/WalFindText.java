package io.tidemark.pipeline.cli.wal;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.WalQueryOperation;
import io.tidemark.pipeline.search.find.LogQuery;
import io.tidemark.pipeline.search.find.LogSearch;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.find.TableChange;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.TableRows;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the result of {@code wal find}: the events, which WAL was searched, and restore commands. */
final class WalFindText {
    private static final int TABLES_SHOWN = 10;
    private static final int DDL_SHOWN = 30;

    private final WalQueryOperation.Searched answer;
    private final String sought;
    private final ZoneId here;
    private final List<RestoreAdvice> advice;

    WalFindText(WalQueryOperation.Searched answer, LogQuery query, GlobalOptions options, ZoneId here) {
        this.answer = answer;
        this.sought = query.sought();
        this.here = here;
        this.advice = RestoreAdvice.of(query, answer.found(), options, here);
    }

    /** @param verbatim for the lines with names that the user has chosen */
    void print(Output out, Output verbatim) {
        if (answer.found().isNothing()) {
            verbatim.println("found no " + Printable.of(sought));
        } else {
            TextTable table = new TextTable("time", "timeline", "LSN", "xid", "what");
            answer.found().events().forEach(event -> row(table, event.time(), event.at(), event.xid(), event.words()));
            for (WrittenTransaction one : answer.found().transactions()) {
                row(table, one.time(), one.last(), one.xid(), what(one));
                rows(one.tables()).forEach(line -> table.row("", "", "", "", "  " + line));
                shortened(one.ddl().lines(), DDL_SHOWN).forEach(line -> table.row("", "", "", "", "  " + line));
                if (!one.rowsComplete()) {
                    table.row(
                            "",
                            "",
                            "",
                            "",
                            "  rows were counted in only a part of its WAL: --table counts all rows of one table");
                }
            }
            for (TableChange change : answer.found().changes()) {
                List<String> lines = changed(change.rows());
                row(table, change.rows().time(), change.at(), change.rows().xid(), lines.get(0));
                lines.stream().skip(1).forEach(line -> table.row("", "", "", "", "  " + line));
            }
            table.print(verbatim);
        }
        out.println();
        out.println(reach());
        SearchEnd end = answer.end();
        if (end != null) {
            out.println(Printable.of("The archive goes " + end.words() + "."));
        }
        answer.found().notes().forEach(note -> out.println(Printable.of(note)));
        if (answer.found().isNothing()) {
            out.println("WAL that is missing was not searched: `tidemark wal gaps` lists it.");
        }
        answer.reach()
                .unreadable()
                .forEach((segment, why) ->
                        out.println("Segment " + segment + " was skipped: " + Printable.of(why) + "."));
        for (RestoreAdvice one : advice) {
            out.println();
            verbatim.println(one.brings() + ":");
            out.println("  " + one.command());
        }
    }

    private void row(TextTable table, @Nullable Instant time, WalLocation at, long xid, String what) {
        table.row(
                time == null ? "-" : TargetTime.in(time, here),
                Long.toString(at.timeline().number()),
                at.lsn().toString(),
                xid == 0 ? "-" : Long.toString(xid),
                what);
    }

    /** Returns one line for a single table. For several, such as partitions, their sum comes first. */
    private static List<String> changed(CommittedRows commit) {
        List<String> lines = new ArrayList<>(rows(commit.tables()));
        if (commit.tables().size() > 1) {
            lines.add(0, commit.tables().size() + " tables: " + TableRows.counts(commit::of));
        }
        return lines;
    }

    private static List<String> rows(List<TableRows> tables) {
        return shortened(
                tables.stream()
                        .map(one -> one.table() + ": " + TableRows.counts(one::of))
                        .toList(),
                TABLES_SHOWN);
    }

    private static List<String> shortened(List<String> all, int most) {
        List<String> lines = new ArrayList<>(all.subList(0, Math.min(most, all.size())));
        if (all.size() > most) {
            lines.add("and " + (all.size() - most) + " more: --json shows all");
        }
        return lines;
    }

    private String reach() {
        Instant from = answer.reach().from();
        Instant to = answer.reach().to();
        String where = "repository \"" + Printable.of(answer.repository()) + "\"";
        return from == null || to == null
                ? "In " + where + " there is no readable WAL in which a transaction ended."
                : "Searched the WAL in " + where + ", whose transactions ended from " + TargetTime.in(from, here)
                        + " to " + TargetTime.in(to, here) + ".";
    }

    private static String what(WrittenTransaction one) {
        String end = switch (one.outcome()) {
            case COMMITTED -> "committed";
            case ABORTED -> "rolled back";
            case NOT_ENDED -> "its end is not in the archive";
        };
        return end + "; wrote " + Amounts.size(one.bytes()) + " in " + one.records()
                + (one.records() == 1 ? " record" : " records") + " from "
                + one.first().lsn() + " on"
                + (one.subtransactions() == 0 ? "" : ", with " + one.subtransactions() + " subtransactions");
    }

    private record Shown(
            String repository,
            @Json.Inline LogSearch.Reach reach,
            List<Object> events,
            List<String> restore,
            @Message List<String> notes,
            @Json.IfPresent @Nullable SearchEnd searched) {}

    Record json() {
        List<Object> events = new ArrayList<>();
        answer.found().events().forEach(event -> events.add(event.shown()));
        answer.found().transactions().forEach(one -> events.add(one.shown()));
        answer.found().changes().forEach(change -> events.add(change.shown()));
        return new Shown(
                answer.repository(),
                answer.reach(),
                events,
                advice.stream().map(RestoreAdvice::command).toList(),
                answer.found().notes(),
                answer.end());
    }
}
