package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.ProviderKey;
import org.jspecify.annotations.Nullable;

/**
 * Says which key of a provider is meant. Not secret.
 *
 * @param key the name at the provider; null if the provider has only one key, such as a key file
 * @param uniqueIdentifier the object at the provider; null if it is not known. It matters because the name may belong to
 *     another key now
 * @param check the check value that the key must have; null if any key with this name will do
 * @param proof selects the right one of several keys with the same name; null for none. The caller also applies it to the
 *     result
 */
public record KeyReference(
        @Nullable String key,
        @Nullable String uniqueIdentifier,
        @Nullable CheckValue check,
        @Nullable Proof proof) {
    /** The only key of a provider. */
    public static final KeyReference ONLY = new KeyReference(null, null, null);

    /** A test that only the right key passes. Two proofs are equal if they test the same. */
    @FunctionalInterface
    public interface Proof {
        /** @param key lent */
        boolean isMetBy(SecretBytes key);
    }

    public KeyReference(@Nullable String key, @Nullable String uniqueIdentifier, @Nullable CheckValue check) {
        this(key, uniqueIdentifier, check, null);
    }

    /** Returns a reference to the key with this name; null means the only key. */
    public static KeyReference named(@Nullable String key) {
        return new KeyReference(key, null, null);
    }

    /** Returns a reference to exactly this object with its check value. */
    public static KeyReference of(ProviderKey key) {
        return new KeyReference(key.name(), key.id(), key.check());
    }

    /** Returns the same reference with this check value. */
    public KeyReference withCheck(@Nullable CheckValue expected) {
        return new KeyReference(key, uniqueIdentifier, expected, proof);
    }

    /** Returns the same reference with this proof. */
    public KeyReference withProof(Proof made) {
        return new KeyReference(key, uniqueIdentifier, check, made);
    }

    /** Returns whether the key, which is lent, passes the proof. True if there is none. */
    public boolean isProvenBy(SecretBytes found) {
        return proof == null || proof.isMetBy(found);
    }

    /**
     * Returns a description for messages, for example {@code key "tidemark-prod" (3c1a…)}. It contains text from the user or
     * from a file, so print it safely.
     */
    public String described() {
        String named = key == null ? "the key" : "key \"" + key + "\"";
        return uniqueIdentifier == null ? named : named + " (" + uniqueIdentifier + ")";
    }
}
