package io.tidemark.crypto;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads JSON that an attacker may have written. It accepts only valid UTF-8 and what RFC 8259 allows, no field twice, and a
 * limited depth and number of values. Error messages complete a sentence, such as "is no JSON", and contain no value.
 */
public final class JsonTree {
    private static final int MAX_DEPTH = 16;

    /** The time to read a number grows with the square of its length. */
    private static final int MAX_NUMBER = 100;

    private static final String MAX_LONG = String.valueOf(Long.MAX_VALUE);

    /** Above what the largest line of a manifest needs: two lists of 32,768 page ranges, each an array of two numbers. */
    private static final int MAX_VALUES = 200_000;

    private final JsonReader in;
    private int values;

    private JsonTree(JsonReader in) {
        this.in = in;
    }

    /**
     * Returns the JSON object that the text consists of. Whole numbers are held as {@link Long}, all others as {@link BigDecimal}.
     *
     * @param utf8 lent
     * @throws IllegalArgumentException where the text is anything else
     */
    public static JsonObject object(ByteBuffer utf8) {
        try (JsonReader in = reader(utf8)) {
            if (in.peek() != JsonToken.BEGIN_OBJECT) {
                throw new IllegalArgumentException("is not a JSON object");
            }
            JsonObject object = new JsonTree(in).object(1);
            if (in.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("has more text after its JSON object");
            }
            return object;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("is not UTF-8", e);
        } catch (IOException | IllegalStateException | NumberFormatException e) {
            throw new IllegalArgumentException("is not JSON", e);
        }
    }

    /**
     * Returns a strict reader for callers that need the values one by one, without a tree. It decodes as it goes, since a line of a manifest
     * may be long, and throws {@link CharacterCodingException} where the text is no UTF-8.
     *
     * @param utf8 lent until the reader is no longer used
     */
    public static JsonReader reader(ByteBuffer utf8) {
        ByteBuffer text = utf8;
        if (!text.hasArray()) {
            text = ByteBuffer.allocate(utf8.remaining()).put(utf8.duplicate()).flip();
        }
        JsonReader in = new JsonReader(new InputStreamReader(
                new ByteArrayInputStream(text.array(), text.arrayOffset() + text.position(), text.remaining()),
                StandardCharsets.UTF_8.newDecoder()));
        in.setStrictness(Strictness.STRICT);
        return in;
    }

    private JsonObject object(int depth) throws IOException {
        JsonObject object = new JsonObject();
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            if (object.has(name)) {
                throw new IllegalArgumentException("has the field '" + printable(name) + "' twice");
            }
            object.add(name, value(depth));
        }
        in.endObject();
        return object;
    }

    private JsonElement value(int depth) throws IOException {
        if (depth >= MAX_DEPTH) {
            throw new IllegalArgumentException("is nested deeper than " + MAX_DEPTH);
        }
        if (++values > MAX_VALUES) {
            throw new IllegalArgumentException("has more than " + MAX_VALUES + " values");
        }
        return switch (in.peek()) {
            case BEGIN_OBJECT -> object(depth + 1);
            case BEGIN_ARRAY -> {
                JsonArray array = new JsonArray();
                in.beginArray();
                while (in.hasNext()) {
                    array.add(value(depth + 1));
                }
                in.endArray();
                yield array;
            }
            case STRING -> new JsonPrimitive(in.nextString());
            case NUMBER -> new JsonPrimitive(number(in.nextString()));
            case BOOLEAN -> new JsonPrimitive(in.nextBoolean());
            case NULL -> {
                in.nextNull();
                yield JsonNull.INSTANCE;
            }
            case END_ARRAY, END_OBJECT, END_DOCUMENT, NAME -> throw new IllegalArgumentException("is not JSON");
        };
    }

    /** BigDecimal fills tables when it is first used. archive-push and archive-get start faster without it. */
    private static Number number(String text) {
        int first = text.charAt(0) == '-' ? 1 : 0;
        int digits = text.length() - first;
        boolean fits = digits < MAX_LONG.length()
                || digits == MAX_LONG.length() && text.substring(first).compareTo(MAX_LONG) <= 0;
        for (int i = first; i < text.length() && fits; i++) {
            fits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        if (!fits && text.length() > MAX_NUMBER) {
            throw new IllegalArgumentException("has a number of more than " + MAX_NUMBER + " characters");
        }
        return fits ? Long.valueOf(text) : new BigDecimal(text);
    }

    /** Returns a text from an untrusted file as it may be shown: at most 60 characters, none of which control a terminal. */
    public static String printable(String text) {
        String cut = text.length() <= 60 ? text : text.substring(0, 60) + "...";
        return cut.replaceAll("[^\\x20-\\x7e]", "?");
    }
}
