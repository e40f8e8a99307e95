package io.tidemark.crypto.keyset;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.JsonTree;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads the fields of a keyset's JSON. Each failure is the caller's own exception, and none quotes a value, which may be a key:
 * that is why the JSON of keysets has field access of its own.
 */
final class StrictJson {
    private static final int MAX_BYTES = 8 << 20;

    private StrictJson() {}

    /** Makes the caller's exception from a message. */
    interface Fault extends Function<String, CryptoException> {}

    @SuppressWarnings("UnusedException") // the text may be a keyset, and the causes may quote it
    static JsonObject object(byte[] utf8, Fault fault) {
        if (utf8.length > MAX_BYTES) {
            throw fault.apply("JSON of " + utf8.length + " bytes, more than " + MAX_BYTES);
        }
        try {
            return JsonTree.object(ByteBuffer.wrap(utf8));
        } catch (IllegalArgumentException e) {
            throw fault.apply("JSON that " + e.getMessage());
        }
    }

    static JsonObject asObject(JsonElement element, Fault fault) {
        if (element instanceof JsonObject object) {
            return object;
        }
        throw fault.apply("JSON value that is not an object");
    }

    static void requireOnly(JsonObject object, Set<String> known, Fault fault) {
        for (String name : object.keySet()) {
            if (!known.contains(name)) {
                throw fault.apply("JSON field that is not known: '" + JsonTree.printable(name) + "'");
            }
        }
    }

    static JsonObject object(JsonObject parent, String name, Fault fault) {
        return asObject(required(parent, name, fault), fault);
    }

    static List<JsonElement> array(JsonObject parent, String name, Fault fault) {
        if (required(parent, name, fault) instanceof JsonArray array) {
            return array.asList();
        }
        throw fault.apply("JSON field '" + name + "' is not an array");
    }

    static String string(JsonObject parent, String name, Fault fault) {
        if (required(parent, name, fault) instanceof JsonPrimitive primitive && primitive.isString()) {
            return primitive.getAsString();
        }
        throw fault.apply("JSON field '" + name + "' is not a string");
    }

    static long integer(JsonObject parent, String name, long least, long greatest, Fault fault) {
        if (required(parent, name, fault) instanceof JsonPrimitive primitive
                && primitive.isNumber()
                && primitive.getAsNumber() instanceof Long value) {
            if (value >= least && value <= greatest) {
                return value;
            }
        }
        throw fault.apply("JSON field '" + name + "' is not an integer from " + least + " to " + greatest);
    }

    private static JsonElement required(JsonObject parent, String name, Fault fault) {
        JsonElement value = parent.get(name);
        if (value == null) {
            throw fault.apply("JSON field '" + name + "' is missing");
        }
        return value;
    }
}
