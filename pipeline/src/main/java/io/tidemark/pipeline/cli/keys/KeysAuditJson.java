package io.tidemark.pipeline.cli.keys;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.inspect.keys.AuditedSystem;
import io.tidemark.pipeline.inspect.keys.AuditedSystem.Stretch;
import io.tidemark.pipeline.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes  the facts about pg_tde's keys in the JSON of {@code info}. */
public final class KeysAuditJson {
    private static final String FIELD = "pgTde";

    private KeysAuditJson() {}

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
                .forEach(backup -> json.add(FIELD, tree(AuditReport.OfBackup.of(system, backup))));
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
            one.add(FIELD, tree(stretches.stream().map(AuditReport.OfWal::of).toList()));
        }
        json.add("notKnown", tree(system.doubts()));
    }

    private static boolean isText(@Nullable JsonElement element, String text) {
        return element != null
                && element.isJsonPrimitive()
                && element.getAsString().equals(text);
    }

    private static JsonElement tree(Object value) {
        return JsonParser.parseString(Json.of(value));
    }
}
