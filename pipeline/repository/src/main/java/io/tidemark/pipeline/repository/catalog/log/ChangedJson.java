package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.repository.catalog.log.FactsJson.add;
import static io.tidemark.pipeline.repository.catalog.log.FactsJson.elements;
import static io.tidemark.pipeline.repository.catalog.log.FactsJson.numbers;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads {@link ChangedFiles} as JSON. */
final class ChangedJson {
    private ChangedJson() {}

    static JsonObject write(ChangedFiles files) {
        JsonObject json = new JsonObject();
        add(json, "inserted", files.inserted(), JsonPrimitive::new);
        add(json, "updated", files.updated(), JsonPrimitive::new);
        add(json, "deleted", files.deleted(), JsonPrimitive::new);
        add(json, "grown", files.lengths().grown(), ChangedJson::write);
        add(json, "truncated", files.lengths().truncated(), ChangedJson::write);
        if (files.lengths().isShortened()) {
            json.addProperty("moreLengths", true);
        }
        return json;
    }

    private static JsonArray write(Length length) {
        return numbers(List.of(length.database(), length.file(), length.pages()));
    }

    static ChangedFiles read(JsonObject json) {
        return new ChangedFiles(
                numbers(json, "inserted"),
                numbers(json, "updated"),
                numbers(json, "deleted"),
                new RelationLengths(lengths(json, "grown"), lengths(json, "truncated"), json.has("moreLengths")));
    }

    private static List<Length> lengths(JsonObject json, String name) {
        List<Length> lengths = new ArrayList<>();
        for (JsonElement element : elements(json, name)) {
            JsonArray one = element.getAsJsonArray();
            lengths.add(new Length(
                    one.get(0).getAsLong(), one.get(1).getAsLong(), one.get(2).getAsLong()));
        }
        return lengths;
    }
}
