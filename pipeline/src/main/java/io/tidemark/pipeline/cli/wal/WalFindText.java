package io.tidemark.pipeline.cli.wal;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.engine.console.GlobalOptions;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.report.WalQueryOperation;
import io.tidemark.pipeline.inspect.find.LogEvent;
import io.tidemark.pipeline.inspect.find.LogQuery;
import io.tidemark.pipeline.inspect.find.LogSearch;
import io.tidemark.pipeline.inspect.find.WrittenTransaction;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.restore.time.TargetTime;
import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the result of {@code wal find}: the events, which WAL was searched, and restore commands. */
final class WalFindText {
    private static final int SHOWN = 3;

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

    void print(PrintStream out) {
        if (answer.found().isNothing()) {
            out.println("found no " + Printable.of(sought));
        } else {
            TextTable table = new TextTable("time", "timeline", "LSN", "xid", "what");
            answer.found().events().forEach(event -> row(table, event.time(), event.at(), event.xid(), what(event)));
            answer.found().transactions().forEach(one -> row(table, one.time(), one.last(), one.xid(), what(one)));
            table.print(out);
        }
        out.println();
        out.println(reach());
        answer.found().notes().forEach(out::println);
        if (answer.found().isNothing()) {
            out.println("WAL that is missing was not searched: `tidemark wal gaps` lists it.");
        }
        answer.reach()
                .unreadable()
                .forEach((segment, why) ->
                        out.println("Segment " + segment + " was skipped: " + Printable.of(why) + "."));
        for (RestoreAdvice one : advice) {
            out.println();
            out.println(one.brings() + ":");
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

    private String reach() {
        Instant from = answer.reach().from();
        Instant to = answer.reach().to();
        String where = "repository \"" + Printable.of(answer.repository()) + "\"";
        return from == null || to == null
                ? "In " + where + " there is no readable WAL in which a transaction ended."
                : "Searched the WAL in " + where + ", whose transactions ended from " + TargetTime.in(from, here)
                        + " to " + TargetTime.in(to, here) + ".";
    }

    private static String what(LogEvent event) {
        return switch (event.kind()) {
            case COMMIT -> "commit";
            case RESTORE_POINT -> "restore point \"" + event.names().get(0) + '"';
            case DROP -> "dropped " + names(event);
            case TRUNCATE -> "truncated " + names(event);
            case DROP_DATABASE -> "dropped database " + names(event);
        };
    }

    /** Returns the first names only, because a dropped schema can have very many tables. */
    static String names(LogEvent event) {
        int more = event.names().size() - SHOWN;
        return event.names().stream().limit(SHOWN).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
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
            List<String> notes) {}

    String json() {
        Stream<Object> events = Stream.concat(
                answer.found().events().stream().map(LogEvent::shown),
                answer.found().transactions().stream().map(WrittenTransaction::shown));
        return Json.of(new Shown(
                answer.repository(),
                answer.reach(),
                events.toList(),
                advice.stream().map(RestoreAdvice::command).toList(),
                answer.found().notes()));
    }
}
