package io.tidemark.pipeline.keys.vault;

import io.tidemark.crypto.SecretBytes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Vault's answer about one version of a secret: {@code {"data":{"data":{"key":"<base64>"},"metadata":{"version":…}}}}, or the
 * reason why there is none. A KV store of version 1 answers {@code {"data":{"key":"<base64>"}}}. The reader closes it.
 */
final class KeyVersion implements AutoCloseable, JsonBytes.Values {
    private static final int MOST_ERROR_CHARACTERS = 200;

    private @Nullable SecretBytes key;
    private @Nullable String version;
    private @Nullable String error;
    private String deletion = "";
    private boolean hasData;
    private boolean hasErrors;

    private boolean isDestroyed;
    private boolean hasKey;

    private KeyVersion() {}

    /** @throws IllegalArgumentException if the answer is not JSON */
    static KeyVersion read(byte[] body) {
        KeyVersion read = new KeyVersion();
        try {
            JsonBytes.read(body, read);
        } catch (IllegalArgumentException malformed) {
            read.close();
            throw malformed;
        }
        return read;
    }

    @Override
    public void opened(String path) {
        note(path);
    }

    private void note(String path) {
        hasData |= path.startsWith("data.");
        hasErrors |= path.equals("errors[]");
    }

    @Override
    public void string(String path, byte[] value) {
        note(path);
        switch (path) {
            case "data.data.key", "data.key" -> {
                hasKey = true;
                take(value);
            }
            case "data.metadata.deletion_time" -> deletion = cut(value);
            case "errors[]" -> {
                if (error == null) {
                    error = cut(value);
                }
            }
            default -> {}
        }
    }

    @Override
    public void word(String path, String value) {
        note(path);
        switch (path) {
            // The first is in the answer to a read, the second in the answer to a write.
            case "data.metadata.version", "data.version" -> version = value;
            case "data.metadata.destroyed" -> isDestroyed = value.equals("true");
            case "data.data.key", "data.key" -> hasKey = true;
            default -> {}
        }
    }

    private void take(byte[] base64) {
        SecretBytes before = key;
        if (before != null) {
            before.close();
            throw new IllegalArgumentException("the key occurs twice");
        }
        byte[] compact = withoutBlanks(base64);
        try {
            byte[] raw = Base64.getDecoder().decode(compact);
            key = SecretBytes.copyOf(raw);
            Arrays.fill(raw, (byte) 0);
        } catch (IllegalArgumentException refused) {
            // The exception is not passed on, because its message quotes a character of the key.
            key = null;
        } finally {
            Arrays.fill(compact, (byte) 0);
        }
    }

    /**
     * Removes white space, for example the last newline of a file. PostgreSQL's decoder, which pg_tde uses, also ignores it.
     */
    private static byte[] withoutBlanks(byte[] base64) {
        byte[] compact = new byte[base64.length];
        int length = 0;
        for (byte one : base64) {
            if (one != ' ' && one != '\t' && one != '\n' && one != '\r') {
                compact[length++] = one;
            }
        }
        byte[] fitting = Arrays.copyOf(compact, length);
        Arrays.fill(compact, (byte) 0);
        return fitting;
    }

    private static String cut(byte[] value) {
        StringBuilder shown = new StringBuilder();
        new String(value, StandardCharsets.UTF_8)
                .chars()
                .limit(MOST_ERROR_CHARACTERS)
                .forEach(c -> shown.append(c < ' ' || c == 0x7f ? '?' : (char) c));
        return shown.toString().strip();
    }

    /** Returns the key, lent; null if there is none, or if it is not valid base64. */
    @Nullable
    SecretBytes key() {
        return key;
    }

    /** Returns whether the answer has a field for the key, with any content. */
    boolean hasKey() {
        return hasKey;
    }

    /** Returns the number of the version; null if the answer does not have it. */
    @Nullable
    String version() {
        return version;
    }

    /** Returns the server's error text; null if there is none. It may repeat parts of the request. */
    @Nullable
    String error() {
        return error == null || error.isEmpty() ? null : error;
    }

    /** Returns whether the answer has any field below {@code data}. */
    boolean hasData() {
        return hasData;
    }

    /** Returns whether the answer has Vault's list of errors. For a secret that does not exist, the list is empty. */
    boolean hasErrors() {
        return hasErrors;
    }

    /** Returns whether the version is deleted. It can possibly be undeleted. */
    boolean isDeleted() {
        return !deletion.isEmpty();
    }

    /** Returns when the version was deleted. If the answer has the key, that time is still to come. */
    Optional<Instant> deletion() {
        try {
            return Optional.of(OffsetDateTime.parse(deletion).toInstant());
        } catch (DateTimeParseException none) {
            return Optional.empty();
        }
    }

    boolean isDestroyed() {
        return isDestroyed;
    }

    @Override
    public void close() {
        SecretBytes secret = key;
        if (secret != null) {
            secret.close();
        }
    }
}
