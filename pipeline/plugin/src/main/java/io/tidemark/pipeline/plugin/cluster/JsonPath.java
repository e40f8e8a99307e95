package io.tidemark.pipeline.plugin.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the objects of Kubernetes, in which nearly every field may be missing. */
public record JsonPath(JsonElement element) {
    public static JsonPath parse(String text) {
        try {
            return new JsonPath(JsonParser.parseString(text).getAsJsonObject());
        } catch (JsonParseException | IllegalStateException e) {
            throw new UsageError("the operator has not sent a JSON object: " + e.getMessage(), e);
        }
    }

    /** @param path the names of fields, with dots between them */
    public JsonPath at(String path) {
        JsonElement found = element;
        for (String name : path.split("\\.", -1)) {
            found = found instanceof JsonObject object && object.has(name) ? object.get(name) : JsonNull.INSTANCE;
        }
        return new JsonPath(found);
    }

    public boolean exists() {
        return !element.isJsonNull();
    }

    /** Returns a text, a number or a truth value as it is written; empty if the field is missing. */
    public String text(String path) {
        return at(path).element() instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** Returns 0 if the field is missing. */
    public long number(String path) {
        return at(path).element() instanceof JsonPrimitive value && value.isNumber() ? value.getAsLong() : 0;
    }

    public Map<String, JsonPath> fields(String path) {
        Map<String, JsonPath> fields = new TreeMap<>();
        if (at(path).element() instanceof JsonObject object) {
            object.asMap().forEach((name, value) -> fields.put(name, new JsonPath(value)));
        }
        return fields;
    }

    public List<JsonPath> list(String path) {
        return at(path).element() instanceof JsonArray items
                ? items.asList().stream().map(JsonPath::new).toList()
                : List.of();
    }

    public Map<String, String> texts(String path) {
        Map<String, String> texts = new TreeMap<>();
        if (at(path).element() instanceof JsonObject object) {
            object.asMap()
                    .forEach((name, value) -> texts.put(name, value.isJsonPrimitive() ? value.getAsString() : ""));
        }
        return texts;
    }
}
