package io.tidemark.pipeline.cli.wal;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.TextTable;
import io.tidemark.pipeline.engine.console.GlobalOptions;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.inspect.find.LogEvent;
import io.tidemark.pipeline.inspect.find.LogSearch;
import io.tidemark.pipeline.inspect.find.WrittenTransaction;
import io.tidemark.pipeline.restore.time.TargetTime;
import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the result of {@code wal find}: the events, which WAL was searched, and restore commands. */
public final class WalFindText {
    private static final int SHOWN = 3;

    private final Answer answer;
    private final String sought;
    private final ZoneId here;
    private final List<RestoreAdvice> advice;

    /** The result from one repository. */
    record Answer(String repository, LogSearch.Reach reach, LogQuery.Found found) {}

    WalFindText(Answer answer, LogQuery query, GlobalOptions options, ZoneId here) {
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

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("repository", answer.repository());
        json.addProperty("system", answer.reach().system().toString());
        json.addProperty("from", time(answer.reach().from()));
        json.addProperty("to", time(answer.reach().to()));
        JsonArray events = new JsonArray();
        answer.found().events().forEach(event -> events.add(of(event)));
        answer.found().transactions().forEach(one -> events.add(of(one)));
        json.add("events", events);
        JsonArray restores = new JsonArray();
        advice.forEach(one -> restores.add(one.command()));
        json.add("restore", restores);
        JsonArray notes = new JsonArray();
        answer.found().notes().forEach(notes::add);
        json.add("notes", notes);
        return json;
    }

    public static JsonObject of(LogEvent event) {
        JsonObject json = new JsonObject();
        json.addProperty("event", word(event.kind()));
        json.addProperty("time", UtcTime.format(event.time()));
        json.addProperty("timeline", event.at().timeline().number());
        json.addProperty("lsn", event.at().lsn().toString());
        if (event.xid() != 0) {
            json.addProperty("xid", event.xid());
        }
        if (event.kind() == LogEvent.Kind.RESTORE_POINT) {
            json.addProperty("name", event.names().get(0));
        } else if (event.kind().isLoss()) {
            JsonArray names = new JsonArray();
            event.names().forEach(names::add);
            json.add("names", names);
        }
        return json;
    }

    private static JsonObject of(WrittenTransaction one) {
        JsonObject json = new JsonObject();
        json.addProperty("event", "transaction");
        json.addProperty("time", time(one.time()));
        json.addProperty("timeline", one.last().timeline().number());
        json.addProperty("lsn", one.last().lsn().toString());
        json.addProperty("xid", one.xid());
        json.addProperty("outcome", word(one.outcome()));
        json.addProperty("first", one.first().lsn().toString());
        json.addProperty("records", one.records());
        json.addProperty("bytes", one.bytes());
        json.addProperty("subtransactions", one.subtransactions());
        return json;
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static @Nullable String time(@Nullable Instant time) {
        return time == null ? null : UtcTime.format(time);
    }
}
