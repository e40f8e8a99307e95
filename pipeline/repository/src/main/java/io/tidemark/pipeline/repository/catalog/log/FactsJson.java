package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes and reads {@link LogFacts} as JSON, for a segment's facts and for the index. Empty fields are left out. */
final class FactsJson {
    /** Releases that left out long commits and aborts did not write this member. */
    private static final String ANY_LENGTH = "anyLength";

    private FactsJson() {}

    static JsonObject write(LogFacts facts) {
        JsonObject json = new JsonObject();
        json.addProperty("records", facts.records());
        json.addProperty(ANY_LENGTH, 1);
        LogFacts.XidRange xids = facts.xids();
        if (xids != null) {
            json.add("xids", numbers(List.of(xids.least(), xids.greatest())));
        }
        LogFacts.Ends ends = facts.ends();
        if (ends != null) {
            json.add("ends", ends(ends));
        }
        LogFacts.Parameters parameters = facts.parameters();
        if (parameters != null) {
            json.add(
                    "parameters",
                    numbers(List.of(
                            (long) parameters.connections(),
                            (long) parameters.workerProcesses(),
                            (long) parameters.walSenders(),
                            (long) parameters.preparedTransactions(),
                            (long) parameters.locks())));
        }
        add(json, "restorePoints", facts.restorePoints(), one -> at(one.lsn(), one.time(), "name", one.name()));
        add(
                json,
                "checkpoints",
                facts.checkpoints(),
                one -> at(one.lsn(), one.time(), "redo", one.redo().toString()));
        add(json, "newTimelines", facts.newTimelines(), FactsJson::newTimeline);
        add(json, "removals", facts.removals(), FactsJson::removal);
        add(json, "databaseRemovals", facts.databaseRemovals(), one -> {
            JsonObject found = by(one.lsn(), one.xid());
            found.addProperty("database", one.database());
            return found;
        });
        add(json, "tablespaces", facts.tablespaceChanges(), one -> {
            JsonObject found = by(one.lsn(), one.xid());
            found.addProperty("tablespace", one.tablespace());
            if (one.location() != null) {
                found.addProperty("location", one.location());
            }
            return found;
        });
        add(json, "names", facts.names(), FactsJson::named);
        add(json, "transactions", facts.transactions(), one -> numbers(List.of(one.xid(), one.records(), one.bytes())));
        if (!facts.changed().equals(ChangedFiles.UNKNOWN)) {
            json.add("changed", ChangedJson.write(facts.changed()));
        }
        Seam seam = facts.seam();
        if (seam != null) {
            json.add("seam", SeamJson.write(seam));
        }
        add(json, "damage", facts.damage(), lsn -> new JsonPrimitive(lsn.toString()));
        add(json, "cut", facts.cut().stream().sorted().toList(), part -> new JsonPrimitive(EnumWord.of(part)));
        return json;
    }

    /** @throws IllegalArgumentException for anything that no version writes */
    static LogFacts read(JsonObject json) {
        try {
            LogFacts facts = new LogFacts(
                    json.get("records").getAsLong(),
                    json.get("xids") instanceof JsonArray xids
                            ? new LogFacts.XidRange(
                                    xids.get(0).getAsLong(), xids.get(1).getAsLong())
                            : null,
                    json.get("ends") instanceof JsonObject ends ? ends(ends) : null,
                    json.get("parameters") instanceof JsonArray parameters ? parameters(parameters) : null,
                    all(
                            json,
                            "restorePoints",
                            one -> new LogFacts.RestorePoint(lsn(one), time(one), text(one, "name"))),
                    all(
                            json,
                            "checkpoints",
                            one -> new LogFacts.Checkpoint(lsn(one), Lsn.parse(text(one, "redo")), time(one))),
                    all(
                            json,
                            "newTimelines",
                            one -> new LogFacts.NewTimeline(
                                    lsn(one),
                                    time(one),
                                    TimelineId.of(number(one, "timeline")),
                                    TimelineId.of(number(one, "previous")))),
                    all(
                            json,
                            "removals",
                            one -> new LogFacts.Removal(
                                    lsn(one),
                                    number(one, "xid"),
                                    time(one),
                                    number(one, "database"),
                                    numbers(one, "dropped"),
                                    numbers(one, "locked"),
                                    numbers(one, "files"))),
                    all(
                            json,
                            "databaseRemovals",
                            one -> new LogFacts.DatabaseRemoval(lsn(one), number(one, "xid"), number(one, "database"))),
                    all(
                            json,
                            "tablespaces",
                            one -> new LogFacts.TablespaceChange(
                                    lsn(one),
                                    number(one, "xid"),
                                    number(one, "tablespace"),
                                    one.has("location") ? text(one, "location") : null)),
                    all(json, "names", FactsJson::named),
                    elements(json, "transactions").stream()
                            .map(JsonElement::getAsJsonArray)
                            .map(one -> new LogFacts.Transaction(
                                    one.get(0).getAsLong(),
                                    one.get(1).getAsLong(),
                                    one.get(2).getAsLong()))
                            .toList(),
                    elements(json, "damage").stream()
                            .map(one -> Lsn.parse(one.getAsString()))
                            .toList(),
                    cut(json),
                    json.get("changed") instanceof JsonObject changed
                            ? ChangedJson.read(changed)
                            : ChangedFiles.UNKNOWN,
                    json.get("seam") instanceof JsonObject seam ? SeamJson.read(seam) : null);
            return json.has(ANY_LENGTH) ? facts : LongEnds.ofEarlierRelease(facts);
        } catch (IllegalArgumentException refused) {
            throw refused;
        } catch (RuntimeException refused) {
            // A field is missing, or has another type.
            throw new IllegalArgumentException("not the metadata of a segment: " + refused.getMessage(), refused);
        }
    }

    private static JsonObject ends(LogFacts.Ends ends) {
        JsonObject json = new JsonObject();
        json.addProperty("commits", ends.commits());
        json.addProperty("aborts", ends.aborts());
        json.addProperty("from", UtcTime.format(ends.from()));
        json.addProperty("to", UtcTime.format(ends.to()));
        json.addProperty("last", ends.last().toString());
        return json;
    }

    private static LogFacts.Ends ends(JsonObject json) {
        return new LogFacts.Ends(
                number(json, "commits"),
                number(json, "aborts"),
                UtcTime.parse(text(json, "from")),
                UtcTime.parse(text(json, "to")),
                Lsn.parse(text(json, "last")));
    }

    private static LogFacts.Parameters parameters(JsonArray json) {
        return new LogFacts.Parameters(
                json.get(0).getAsInt(),
                json.get(1).getAsInt(),
                json.get(2).getAsInt(),
                json.get(3).getAsInt(),
                json.get(4).getAsInt());
    }

    private static JsonObject newTimeline(LogFacts.NewTimeline one) {
        JsonObject json = at(one.lsn(), one.time(), null, "");
        json.addProperty("timeline", one.timeline().number());
        json.addProperty("previous", one.previous().number());
        return json;
    }

    private static JsonObject removal(LogFacts.Removal one) {
        JsonObject json = by(one.lsn(), one.xid());
        json.addProperty("time", UtcTime.format(one.time()));
        json.addProperty("database", one.database());
        add(json, "dropped", one.dropped(), JsonPrimitive::new);
        add(json, "locked", one.locked(), JsonPrimitive::new);
        add(json, "files", one.files(), JsonPrimitive::new);
        return json;
    }

    private static JsonObject named(LogFacts.Named one) {
        JsonObject json = by(one.lsn(), one.xid());
        json.addProperty("catalog", EnumWord.of(one.change().catalog()));
        json.addProperty("database", one.change().database());
        CatalogRowJson.write(one.change().row(), json);
        return json;
    }

    private static LogFacts.Named named(JsonObject json) {
        NamingCatalog catalog = NamingCatalog.valueOf(text(json, "catalog").toUpperCase(Locale.ROOT));
        return new LogFacts.Named(
                lsn(json),
                number(json, "xid"),
                new CatalogChange(catalog, number(json, "database"), CatalogRowJson.read(json)));
    }

    /** Ignores words that this version does not know. */
    private static Set<LogFacts.Part> cut(JsonObject json) {
        Set<LogFacts.Part> cut = EnumSet.noneOf(LogFacts.Part.class);
        List<String> words =
                elements(json, "cut").stream().map(JsonElement::getAsString).toList();
        for (LogFacts.Part part : LogFacts.Part.values()) {
            if (words.contains(EnumWord.of(part))) {
                cut.add(part);
            }
        }
        return cut;
    }

    private static JsonObject at(Lsn lsn, Instant time, @Nullable String name, String value) {
        JsonObject json = new JsonObject();
        json.addProperty("lsn", lsn.toString());
        json.addProperty("time", UtcTime.format(time));
        if (name != null) {
            json.addProperty(name, value);
        }
        return json;
    }

    private static JsonObject by(Lsn lsn, long xid) {
        JsonObject json = new JsonObject();
        json.addProperty("lsn", lsn.toString());
        json.addProperty("xid", xid);
        return json;
    }

    static <T> void add(JsonObject json, String name, List<T> all, Function<T, JsonElement> write) {
        if (!all.isEmpty()) {
            JsonArray array = new JsonArray(all.size());
            all.forEach(one -> array.add(write.apply(one)));
            json.add(name, array);
        }
    }

    static JsonArray numbers(List<Long> numbers) {
        JsonArray array = new JsonArray(numbers.size());
        numbers.forEach(array::add);
        return array;
    }

    private static <T> List<T> all(JsonObject json, String name, Function<JsonObject, T> read) {
        List<T> all = new ArrayList<>();
        elements(json, name).forEach(one -> all.add(read.apply(one.getAsJsonObject())));
        return all;
    }

    static List<JsonElement> elements(JsonObject json, String name) {
        return json.get(name) instanceof JsonArray array ? array.asList() : List.of();
    }

    static List<Long> numbers(JsonObject json, String name) {
        return elements(json, name).stream().map(JsonElement::getAsLong).toList();
    }

    private static long number(JsonObject json, String name) {
        return json.get(name).getAsLong();
    }

    private static String text(JsonObject json, String name) {
        return json.get(name).getAsString();
    }

    private static Lsn lsn(JsonObject json) {
        return Lsn.parse(text(json, "lsn"));
    }

    private static Instant time(JsonObject json) {
        return UtcTime.parse(text(json, "time"));
    }
}
