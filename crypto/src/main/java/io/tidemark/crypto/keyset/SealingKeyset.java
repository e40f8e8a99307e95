package io.tidemark.crypto.keyset;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.MalformedKeyset;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.seal.SealingKey;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/**
 * The sealing keys of a cluster, in the order in which they were added. The first is the root key. One key is the primary,
 * which seals new objects. All of them can open objects. A keyset never changes. Close it to wipe the keys and the JSON; copies
 * inside of Tink cannot be wiped. Any number of threads may use it at once.
 */
public final class SealingKeyset implements AutoCloseable {
    private final SecretBytes json;
    private final List<SecretBytes> materials;
    private final List<SealingKey> keys;
    private final int primary;
    private final String commitment;

    SealingKeyset(SecretBytes json, List<TinkKeyset.Entry> entries) {
        this.json = json;
        this.materials = entries.stream().map(TinkKeyset.Entry::material).toList();
        this.keys = entries.stream()
                .map(entry -> SealingKey.of(entry.id(), entry.material()))
                .toList();
        this.primary = primaryOf(entries);
        this.commitment = sha256(json);
    }

    /** Makes a new keyset with one key, which becomes the cluster's root key. */
    public static SealingKeyset create() {
        return NewKeys.create();
    }

    /**
     * Parses a keyset in Tink's JSON format.
     *
     * @param tinkJson the plain keyset; the caller owns it and wipes it
     * @throws MalformedKeyset unless exactly one key is primary, and all are ENABLED, RAW, and for AesGcmHkdfStreaming with a
     *     key of 32 bytes, derived keys of 32 bytes, SHA-256 and segments of 65 536 bytes
     */
    public static SealingKeyset parse(byte[] tinkJson) {
        return TinkKeyset.parse(tinkJson);
    }

    /** @param tinkJson the plain keyset, lent */
    public static SealingKeyset parse(SecretBytes tinkJson) {
        byte[] plain = tinkJson.copy(KeyAccess.insecure());
        try {
            return parse(plain);
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /** Returns a keyset with the same keys and a new one at the end, which is the primary. */
    public SealingKeyset withNewPrimary() {
        return NewKeys.withNewPrimary(this);
    }

    /** Returns the plain JSON of the keyset, with exactly the bytes that were read or made. It is closed with this keyset. */
    public SecretBytes json() {
        return json;
    }

    /** Returns SHA-256 of {@link #json()}, 64 lower-case hex digits. Not secret. */
    public String commitment() {
        return commitment;
    }

    /** Returns the key that seals new objects. */
    public SealingKey primary() {
        return keys.get(primary);
    }

    /** Returns all keys, beginning with the one that was added last. Readers try them in this order. */
    public List<SealingKey> newestFirst() {
        List<SealingKey> reversed = new ArrayList<>(keys);
        Collections.reverse(reversed);
        return List.copyOf(reversed);
    }

    /** Returns the values that are derived from the root key for this cluster. The caller closes them. */
    public KeysetDerivations derive(String clusterUuid) {
        byte[] raw = materials.get(0).copy(KeyAccess.insecure());
        try {
            return new KeysetDerivations(raw, clusterUuid);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    @Override
    public void close() {
        json.close();
        materials.forEach(SecretBytes::close);
    }

    @Override
    public String toString() {
        return "SealingKeyset[" + keys.size() + " keys, primary " + primary().id() + "]";
    }

    private static int primaryOf(List<TinkKeyset.Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).use() == TinkKeyset.Use.PRIMARY) {
                return i;
            }
        }
        throw new MalformedKeyset("keyset has no primary key");
    }

    private static String sha256(SecretBytes json) {
        byte[] plain = json.copy(KeyAccess.insecure());
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(plain));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }
}
