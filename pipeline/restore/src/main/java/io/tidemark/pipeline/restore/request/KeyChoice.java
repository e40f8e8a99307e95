package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.pipeline.failure.UsageError;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the user has asked about the keys of a cluster that pg_tde encrypts.
 *
 * @param principalKey all keys are wrapped again with this key; null to keep the origin's principal keys
 * @param internalKeys null if each relation keeps its key
 */
public record KeyChoice(
        @Nullable Named principalKey, Wal wal, @Nullable NewKeys internalKeys) {
    /** The default: as on the origin. */
    public static final KeyChoice ORIGINS = new KeyChoice(null, Wal.AS_ON_ORIGIN);

    public KeyChoice(@Nullable Named principalKey, Wal wal) {
        this(principalKey, wal, null);
    }

    /** Returns the cipher that the user has asked for; null if there is none. */
    public InternalKey.@Nullable Cipher cipher() {
        return internalKeys == null ? null : internalKeys.cipher();
    }

    /**
     * Every encrypted relation gets a new internal key.
     *
     * @param cipher null if each one keeps its cipher
     */
    public record NewKeys(InternalKey.@Nullable Cipher cipher) {
        /** Also takes pg_tde's own spelling, {@code aes_256}. */
        public static NewKeys parse(String cipher) {
            return switch (cipher.strip().toLowerCase(Locale.ROOT).replaceAll("[-_]", "")) {
                case "aes128" -> new NewKeys(InternalKey.Cipher.AES_128);
                case "aes256" -> new NewKeys(InternalKey.Cipher.AES_256);
                default -> throw new UsageError("--cipher '" + cipher + "', expected aes-128 or aes-256");
            };
        }
    }

    /** Whether replayed WAL is encrypted on the disk. */
    public enum Wal {
        AS_ON_ORIGIN,
        /** Plain, although the origin encrypted it. For users who cannot get the server's principal key. */
        PLAIN
    }

    /**
     * A principal key.
     *
     * @param provider a provider in {@code keys.provider}
     * @param key the key's name at this provider
     */
    public record Named(String provider, String key) {
        /** Reads {@code PROVIDER:NAME}. The name may contain colons. */
        public static Named parse(String text) {
            int colon = text.indexOf(':');
            if (colon < 1 || colon == text.length() - 1) {
                throw new UsageError(
                        "--principal-key '" + text + "', expected PROVIDER:NAME",
                        "PROVIDER is one of keys.provider, NAME the key's name there");
            }
            return new Named(text.substring(0, colon), text.substring(colon + 1));
        }

        @Override
        public String toString() {
            return provider + ":" + key;
        }
    }
}
