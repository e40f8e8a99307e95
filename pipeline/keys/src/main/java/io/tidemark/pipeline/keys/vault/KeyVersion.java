package io.tidemark.pipeline.keys.vault;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.JsonTree;
import io.tidemark.crypto.SecretBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Vault's answer about one version of a secret: {@code {"data":{"data":{"key":"<base64>"},"metadata":{"version":…}}}}, or the
 * reason why there is none. A KV store of version 1 answers {@code {"data":{"key":"<base64>"}}}. The reader closes it.
 */
final class KeyVersion implements AutoCloseable {
    private static final int MOST_ERROR_CHARACTERS = 200;

    private final JsonElement json;
    private final @Nullable SecretBytes key;

    private KeyVersion(JsonElement json) {
        this.json = json;
        this.key = keyField() instanceof JsonPrimitive field && field.isString() ? decoded(field.getAsString()) : null;
    }

    /** @throws IllegalArgumentException if the answer is not JSON */
    static KeyVersion read(byte[] body) {
        return new KeyVersion(JsonTree.object(ByteBuffer.wrap(body)));
    }

    /** Returns the value at a path such as {@code data.metadata.version}; null if the answer has none. */
    @Nullable
    JsonElement at(String path) {
        JsonElement found = json;
        for (String name : path.split("\\.", -1)) {
            found = found instanceof JsonObject object ? object.get(name) : null;
        }
        return found;
    }

    /** Returns the string, number or truth value at a path; empty for anything else. */
    String text(String path) {
        return at(path) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    private @Nullable JsonElement keyField() {
        return at("data.data.key") != null ? at("data.data.key") : at("data.key");
    }

    /** White space does not count, for example the last newline of a file. PostgreSQL's decoder, which pg_tde uses, also ignores it. */
    private static @Nullable SecretBytes decoded(String base64) {
        byte[] raw = new byte[0];
        byte[] compact = base64.replaceAll("[ \t\r\n]", "").getBytes(StandardCharsets.US_ASCII);
        try {
            raw = Base64.getDecoder().decode(compact);
            return SecretBytes.copyOf(raw);
        } catch (IllegalArgumentException refused) {
            return null;
        } finally {
            Arrays.fill(raw, (byte) 0);
            Arrays.fill(compact, (byte) 0);
        }
    }

    /** Returns the key, lent; null if there is none, or if it is not valid base64. */
    @Nullable
    SecretBytes key() {
        return key;
    }

    /** Returns whether the answer has a field for the key, with any content. */
    boolean hasKey() {
        return keyField() != null;
    }

    /** Returns the number of the version; null if the answer does not have it. */
    @Nullable
    String version() {
        // The first is in the answer to a read, the second in the answer to a write.
        return Stream.of("data.metadata.version", "data.version")
                .filter(path -> at(path) instanceof JsonPrimitive version && version.isNumber())
                .map(this::text)
                .findFirst()
                .orElse(null);
    }

    /** Returns the server's error text; null if there is none. It may repeat parts of the request. */
    @Nullable
    String error() {
        String error =
                at("errors") instanceof JsonArray all && !all.isEmpty() && all.get(0) instanceof JsonPrimitive first
                        ? first.getAsString()
                        : "";
        String shown = error.substring(0, Math.min(error.length(), MOST_ERROR_CHARACTERS));
        return shown.isBlank() ? null : shown.replaceAll("\\p{Cntrl}", "?").strip();
    }

    /** Returns whether the answer has any field below {@code data}. */
    boolean hasData() {
        return at("data") instanceof JsonObject data && !data.isEmpty();
    }

    /** Returns whether the answer has Vault's list of errors. For a secret that does not exist, the list is empty. */
    boolean hasErrors() {
        return at("errors") instanceof JsonArray;
    }

    /** Returns whether the version is deleted. It can possibly be undeleted. */
    boolean isDeleted() {
        return !text("data.metadata.deletion_time").isEmpty();
    }

    /** Returns when the version was deleted. If the answer has the key, that time is still to come. */
    Optional<Instant> deletion() {
        try {
            return Optional.of(
                    OffsetDateTime.parse(text("data.metadata.deletion_time")).toInstant());
        } catch (DateTimeParseException none) {
            return Optional.empty();
        }
    }

    boolean isDestroyed() {
        return text("data.metadata.destroyed").equals("true");
    }

    @Override
    public void close() {
        if (key != null) {
            key.close();
        }
    }
}
