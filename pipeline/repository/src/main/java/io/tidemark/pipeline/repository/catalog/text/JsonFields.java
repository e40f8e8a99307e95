package io.tidemark.pipeline.repository.catalog.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.JsonTree;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a JSON object from a repository or a data directory, which an attacker may have written. Each field is
 * requested by name, type and range, and {@link #requireNothingElse} refuses fields that were not requested. All failures are
 * {@link IllegalArgumentException}s that name the object and the field.
 */
public final class JsonFields {
    private final String what;
    private final JsonObject object;
    private final Set<String> asked = new HashSet<>();

    private JsonFields(String what, JsonObject object) {
        this.what = what;
        this.object = object;
    }

    /**
     * Returns the fields of a text that is one JSON object.
     *
     * @param what the name of the object in messages, such as {@code "repository marker"}
     * @param utf8 the whole text, whose length the caller has limited; lent
     */
    public static JsonFields parse(String what, ByteBuffer utf8) {
        try {
            return new JsonFields(what, JsonTree.object(utf8));
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException(what + " " + refused.getMessage(), refused);
        }
    }

    /** Returns the object itself. */
    public JsonObject json() {
        return object;
    }

    /** Whether the object has the field. This does not count as requesting it. */
    public boolean has(String name) {
        return object.has(name);
    }

    /** Whether the field, which must be there, is JSON's null. */
    public boolean isNull(String name) {
        return value(name).isJsonNull();
    }

    /** Whether the field, which must be there, is an object. */
    public boolean isObject(String name) {
        return value(name).isJsonObject();
    }

    /** Returns a whole number between {@code least} and {@code most}. */
    public long whole(String name, long least, long most) {
        return whole(name, value(name), least, most);
    }

    public int integer(String name, int least, int most) {
        return (int) whole(name, least, most);
    }

    public String text(String name) {
        return text(name, value(name));
    }

    /** Returns a text of the given form, a regular expression. */
    public String text(String name, String form) {
        String text = text(name);
        if (!text.matches(form)) {
            throw new IllegalArgumentException(
                    what + " has " + name + " '" + JsonTree.printable(text) + "', expected " + form);
        }
        return text;
    }

    /** Returns the text of a field that must be there, but may be JSON's null. */
    public @Nullable String textOrNull(String name) {
        return isNull(name) ? null : text(name);
    }

    /** Returns what {@code parse} makes of the text. If it refuses the text, the message names the field. */
    public <T> T parsed(String name, Function<String, T> parse) {
        String text = text(name);
        try {
            return parse.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + " has a wrong " + name + ": " + e.getMessage(), e);
        }
    }

    public Instant time(String name) {
        return parsed(name, UtcTime::parse);
    }

    /** Returns the constant whose {@code toString} is the text. */
    public <T extends Enum<T>> T word(String name, Class<T> words) {
        String text = text(name);
        for (T word : words.getEnumConstants()) {
            if (word.toString().equals(text)) {
                return word;
            }
        }
        throw new IllegalArgumentException(what + " has an unknown " + name + " '" + JsonTree.printable(text) + "'");
    }

    /** Refuses any value but {@code true}. */
    public void requireTrue(String name) {
        JsonElement value = value(name);
        if (!(value instanceof JsonPrimitive one && one.isBoolean() && one.getAsBoolean())) {
            throw refused(name, "true", value);
        }
    }

    public JsonArray array(String name) {
        return array(name, value(name));
    }

    /** Returns what {@code parse} makes of each text in a list. */
    public <T> List<T> texts(String name, Function<String, T> parse) {
        List<T> all = new ArrayList<>();
        for (JsonElement text : array(name)) {
            all.add(parse.apply(text(name, text)));
        }
        return all;
    }

    /** Returns a list of exactly {@code size} whole numbers from 0. */
    public long[] numbers(String name, int size) {
        return numbers(name, value(name), size);
    }

    /** Returns a list of lists, each of exactly {@code size} whole numbers from 0. */
    public List<long[]> rows(String name, int size) {
        JsonArray array = array(name);
        List<long[]> rows = new ArrayList<>(array.size());
        for (JsonElement row : array) {
            rows.add(numbers(name, row, size));
        }
        return rows;
    }

    /** Returns the fields of an object within this one. */
    public JsonFields object(String name) {
        return object(name, value(name));
    }

    /** Returns the fields of each object in a list. */
    public List<JsonFields> objects(String name) {
        List<JsonFields> all = new ArrayList<>();
        for (JsonElement element : array(name)) {
            all.add(object(name, element));
        }
        return all;
    }

    /** Refuses fields that were not requested. */
    public void requireNothingElse() {
        for (String name : object.keySet()) {
            if (!asked.contains(name)) {
                throw new IllegalArgumentException(what + " has an unknown field '" + JsonTree.printable(name) + "'");
            }
        }
    }

    private JsonElement value(String name) {
        asked.add(name);
        JsonElement value = object.get(name);
        if (value == null) {
            throw new IllegalArgumentException(what + " has no field '" + name + "'");
        }
        return value;
    }

    private long whole(String name, JsonElement value, long least, long most) {
        if (value instanceof JsonPrimitive number
                && number.isNumber()
                && number.getAsNumber() instanceof Long found
                && found >= least
                && found <= most) {
            return found;
        }
        throw refused(name, "a whole number from " + least + " to " + most, value);
    }

    private String text(String name, JsonElement value) {
        if (value instanceof JsonPrimitive text && text.isString()) {
            return text.getAsString();
        }
        throw refused(name, "a text", value);
    }

    private JsonArray array(String name, JsonElement value) {
        if (value instanceof JsonArray array) {
            return array;
        }
        throw refused(name, "a list", value);
    }

    private JsonFields object(String name, JsonElement value) {
        if (value instanceof JsonObject inner) {
            return new JsonFields(what + ", " + name, inner);
        }
        throw refused(name, "an object", value);
    }

    private long[] numbers(String name, JsonElement value, int size) {
        JsonArray array = array(name, value);
        if (array.size() != size) {
            throw refused(name, size + " numbers", value);
        }
        long[] numbers = new long[size];
        for (int i = 0; i < size; i++) {
            numbers[i] = whole(name, array.get(i), 0, Long.MAX_VALUE);
        }
        return numbers;
    }

    private IllegalArgumentException refused(String name, String expected, JsonElement value) {
        return new IllegalArgumentException(
                what + " has " + name + " " + JsonTree.printable(value.toString()) + ", expected " + expected);
    }
}
