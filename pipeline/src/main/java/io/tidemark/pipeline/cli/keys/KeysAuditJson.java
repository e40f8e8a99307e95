package io.tidemark.pipeline.cli.keys;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.inspect.keys.AuditedSystem;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Stretch;
import io.tidemark.pipeline.inspect.keys.Destruction;
import io.tidemark.pipeline.inspect.keys.KeyName;
import io.tidemark.pipeline.inspect.keys.LoggedChange;
import io.tidemark.pipeline.tde.PrincipalKeyUse;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the report of {@code keys audit} as JSON, and the facts about pg_tde's keys in the JSON of {@code info}. */
public final class KeysAuditJson {
    private static final String FIELD = "pgTde";

    private KeysAuditJson() {}

    static JsonObject of(KeysAuditCommand.Look look, @Nullable KeyName name) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", look.repository().name());
        json.addProperty("location", look.location());
        Throwable failure = look.failure();
        if (failure != null) {
            json.addProperty("error", String.valueOf(failure.getMessage()));
            json.addProperty("exitCode", ExitCode.of(failure).number());
        }
        json.add("systems", all(look.systems(), system -> of(system, name)));
        return json;
    }

    private static JsonObject of(AuditedSystem system, @Nullable KeyName name) {
        JsonObject json = new JsonObject();
        json.addProperty("system", system.system().toString());
        json.addProperty("needsPrincipalKeys", system.needsPrincipalKeys());
        json.add("captures", all(system.captures(), KeysAuditJson::of));
        json.add("backups", all(system.backups(), backup -> {
            JsonObject one = of(system, backup);
            one.addProperty("label", backup.label().value());
            return one;
        }));
        json.add("wal", all(system.wal(), KeysAuditJson::of));
        json.add("keyChanges", all(system.changes(), KeysAuditJson::of));
        json.add("notKnown", texts(system.doubts()));
        if (name != null) {
            json.add("destroying", of(Destruction.of(system, name), name));
        }
        return json;
    }

    private static JsonObject of(Capture capture) {
        JsonObject json = new JsonObject();
        json.addProperty("node", capture.node().name());
        json.addProperty("capture", capture.name().value());
        json.addProperty("written", UtcTime.format(capture.written()));
        json.addProperty("opens", capture.problem() == null);
        json.addProperty("internalKeysKept", capture.keepsKeys());
        JsonObject principal = new JsonObject();
        capture.principals().forEach((file, key) -> principal.add(file, key.json()));
        json.add("principal", principal);
        if (capture.problem() != null) {
            json.addProperty("problem", capture.problem());
        }
        return json;
    }

    static JsonObject of(AuditedSystem system, Backup backup) {
        JsonObject json = new JsonObject();
        json.add("needs", all(system.needed(backup), PrincipalKeyUse::json));
        json.add("principalKeys", all(backup.principals(), PrincipalKeyUse::json));
        json.add("captures", all(backup.captures(), capture -> text(capture.value())));
        if (backup.opened() >= 0) {
            json.addProperty("openedFiles", backup.opened());
            json.addProperty("asFoundFiles", backup.asFound());
            json.add("keyChanges", all(system.during(backup), KeysAuditJson::of));
        }
        return json;
    }

    private static JsonObject of(Stretch stretch) {
        JsonObject json = new JsonObject();
        json.addProperty("timeline", stretch.first().timeline().toString());
        json.addProperty("first", stretch.first().toString());
        json.addProperty("last", stretch.last().toString());
        json.addProperty("segments", stretch.segments());
        json.addProperty("from", UtcTime.format(stretch.from()));
        json.addProperty("to", UtcTime.format(stretch.to()));
        json.addProperty("asFound", stretch.isAsFound());
        json.addProperty(
                "opensBy", stretch.reading().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        json.add("needsOneOf", all(stretch.keys(), PrincipalKeyUse::json));
        return json;
    }

    private static JsonObject of(LoggedChange change) {
        JsonObject json = new JsonObject();
        json.addProperty("timeline", change.timeline().toString());
        json.addProperty("lsn", change.lsn().toString());
        json.addProperty("what", change.change().what().toString());
        json.addProperty("database", change.change().database());
        change.named().ifPresent(key -> json.add("principalKey", key.json()));
        json.addProperty("archived", UtcTime.format(change.archived()));
        return json;
    }

    private static JsonObject of(Destruction destruction, KeyName name) {
        JsonObject json = new JsonObject();
        json.addProperty("key", name.text());
        json.addProperty("known", destruction.isKnown());
        json.addProperty("safe", destruction.isSafe());
        json.add("principalKeys", all(destruction.keys(), PrincipalKeyUse::json));
        json.add(
                "backups",
                all(destruction.backups(), backup -> text(backup.label().value())));
        json.add(
                "unreadableBackups",
                all(
                        destruction.backups().stream()
                                .filter(destruction::loses)
                                .toList(),
                        backup -> text(backup.label().value())));
        json.add("wal", all(destruction.wal(), KeysAuditJson::of));
        json.add("inUse", all(destruction.servers(), server -> {
            JsonObject one = new JsonObject();
            one.addProperty("node", server.node().name());
            one.add("files", texts(server.files()));
            one.addProperty("seen", UtcTime.format(server.seen()));
            return one;
        }));
        json.add("restoresWithOtherKeyOnly", all(destruction.restores(), restore -> {
            JsonObject one = new JsonObject();
            one.addProperty("backup", restore.backup().value());
            LoggedChange from = restore.from();
            if (from != null) {
                one.add("from", of(from));
            }
            return one;
        }));
        LoggedChange last = destruction.lastChange();
        if (last != null) {
            json.add("standbysNeedUntil", of(last));
        }
        return json;
    }

    /**
     * Adds the facts about pg_tde's keys to the systems in the JSON of {@code info}.
     *
     * @param systems as {@code InfoJson} has written them
     */
    public static void addTo(JsonArray systems, List<AuditedSystem> audited) {
        for (JsonElement element : systems) {
            JsonObject json = element.getAsJsonObject();
            audited.stream()
                    .filter(system -> isText(json.get("system"), system.system().toString()))
                    .findFirst()
                    .ifPresent(system -> addTo(json, system));
        }
    }

    /** Does the same for one backup. */
    public static void addTo(JsonObject json, AuditedSystem system, BackupLabel label) {
        system.backups().stream()
                .filter(backup -> backup.label().equals(label))
                .forEach(backup -> json.add(FIELD, of(system, backup)));
    }

    private static void addTo(JsonObject json, AuditedSystem system) {
        for (JsonElement element : json.getAsJsonArray("backups")) {
            JsonObject one = element.getAsJsonObject();
            addTo(one, system, new BackupLabel(one.get("label").getAsString()));
        }
        for (JsonElement element : json.getAsJsonArray("timelines")) {
            JsonObject one = element.getAsJsonObject();
            List<Stretch> stretches = system.wal().stream()
                    .filter(stretch -> isText(
                            one.get("timeline"), stretch.first().timeline().toString()))
                    .toList();
            one.add(FIELD, all(stretches, KeysAuditJson::of));
        }
        json.add("notKnown", texts(system.doubts()));
    }

    private static boolean isText(@Nullable JsonElement element, String text) {
        return element != null
                && element.isJsonPrimitive()
                && element.getAsString().equals(text);
    }

    private static JsonElement text(String text) {
        return new JsonPrimitive(text);
    }

    private static JsonArray texts(List<String> texts) {
        return all(texts, KeysAuditJson::text);
    }

    private static <T> JsonArray all(Collection<T> values, Function<T, ? extends JsonElement> json) {
        JsonArray all = new JsonArray();
        values.forEach(value -> all.add(json.apply(value)));
        return all;
    }
}
