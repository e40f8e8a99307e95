package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the user has asked about the keys of a cluster that pg_tde encrypts.
 *
 * @param principalKey all keys are wrapped again with this key; null to keep the origin's principal keys
 * @param internalKeys null if each relation keeps its key
 * @param ofDatabases the principal keys of single databases, by name or OID. They come before {@code principalKey}
 */
public record KeyChoice(
        @Nullable Named principalKey,
        Wal wal,
        @Nullable NewKeys internalKeys,
        Map<String, Named> ofDatabases,
        Set<Origins> origins) {
    /** The default: as on the origin. */
    public static final KeyChoice ORIGINS = new KeyChoice(null, Wal.AS_ON_ORIGIN);

    public KeyChoice {
        ofDatabases = Map.copyOf(ofDatabases);
        origins = Set.copyOf(origins);
    }

    public KeyChoice(@Nullable Named principalKey, Wal wal) {
        this(principalKey, wal, null);
    }

    public KeyChoice(@Nullable Named principalKey, Wal wal, @Nullable NewKeys internalKeys) {
        this(principalKey, wal, internalKeys, Map.of(), Set.of());
    }

    /** What the user says about the origin's principal keys. */
    public enum Origins {
        /** The restore goes on although a key is proved to be missing or wrong. */
        MAY_BE_MISSING,
        /** The server gets the providers of {@code tde.providers} where its own do not work. */
        AT_STAND_INS,
        /** None of them may be used, to show that the restore does without them. */
        LOST
    }

    /** Returns all principal keys that the user has named. */
    public List<Named> named() {
        return Stream.concat(Stream.ofNullable(principalKey), new TreeMap<>(ofDatabases).values().stream())
                .distinct()
                .toList();
    }

    /** Returns whether the choice makes sense only for a cluster that pg_tde encrypts. */
    public boolean needsPgTde() {
        return !named().isEmpty() || wal != Wal.AS_ON_ORIGIN || internalKeys != null;
    }

    public KeyChoice withPrincipalKey(Named key) {
        return new KeyChoice(key, wal, internalKeys, ofDatabases, origins);
    }

    public KeyChoice withKeyOf(String database, Named key) {
        Map<String, Named> more = new HashMap<>(ofDatabases);
        more.put(database, key);
        return new KeyChoice(principalKey, wal, internalKeys, more, origins);
    }

    public KeyChoice withNewInternalKeys() {
        return new KeyChoice(
                principalKey, wal, internalKeys == null ? new NewKeys(null) : internalKeys, ofDatabases, origins);
    }

    public KeyChoice with(Origins said) {
        Set<Origins> more = new HashSet<>(origins);
        more.add(said);
        return new KeyChoice(principalKey, wal, internalKeys, ofDatabases, more);
    }

    /** Reads one {@code --principal-key}, {@code [DATABASE=]PROVIDER:NAME}, and adds it. */
    public KeyChoice withParsed(String text) {
        int equals = text.lastIndexOf('=', text.indexOf(':'));
        Named key = Named.parse(text.substring(equals + 1));
        String database = equals < 0 ? null : text.substring(0, equals);
        if (equals == 0) {
            throw new UsageError("--principal-key '" + text + "', expected the name of a database before '='");
        }
        if (database == null ? principalKey != null : ofDatabases.containsKey(database)) {
            throw new UsageError(
                    "--principal-key is given twice for " + (database == null ? "the cluster" : "database " + database),
                    "write DATABASE=PROVIDER:NAME for the key of one database");
        }
        return database == null ? withPrincipalKey(key) : withKeyOf(database, key);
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
     * @param ring null, unless the key is in a key ring that the configuration does not know
     */
    public record Named(
            String provider, String key, @Nullable Path ring) {
        public Named(String provider, String key) {
            this(provider, key, null);
        }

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
