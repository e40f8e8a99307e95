package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.base.failure.KeysFailed;
import org.jspecify.annotations.Nullable;

/**
 * A key of 16 or 32 bytes, with its name, identifier and state. Closing it overwrites the bytes. The rest can still be read
 * after that.
 */
public final class FetchedKey implements AutoCloseable {
    private final SecretBytes bytes;
    private final @Nullable String name;
    private final @Nullable String id;
    private final KeyState state;
    private final CheckValue check;
    private final boolean exported;

    /**
     * @param bytes given: closed together with this object
     * @param name at the provider; null if the provider has only one key, without a name
     * @param id the unique identifier at the provider; null if there are none
     * @throws io.tidemark.crypto.MalformedKey if the length is neither 16 nor 32 bytes. The bytes are overwritten then
     */
    public FetchedKey(SecretBytes bytes, @Nullable String name, @Nullable String id, KeyState state) {
        this.bytes = bytes;
        this.name = name;
        this.id = id;
        this.state = state;
        this.exported = false;
        try {
            this.check = CheckValue.of(bytes);
        } catch (RuntimeException malformed) {
            bytes.close();
            throw malformed;
        }
    }

    private FetchedKey(FetchedKey of, boolean exported) {
        this.exported = exported;
        this.bytes = of.bytes.duplicate();
        this.name = of.name;
        this.id = of.id;
        this.state = of.state;
        this.check = of.check;
    }

    /** Returns the bytes, lent until this object is closed. */
    public SecretBytes bytes() {
        return bytes;
    }

    public @Nullable String name() {
        return name;
    }

    public @Nullable String id() {
        return id;
    }

    public KeyState state() {
        return state;
    }

    public CheckValue check() {
        return check;
    }

    /** Returns a second object with the same key. Each is closed separately. */
    public FetchedKey duplicate() {
        return new FetchedKey(this, exported);
    }

    /** Returns a second object with the same key, for a key that its server gives only by Export. This object is closed. */
    public FetchedKey asExported() {
        try (FetchedKey given = this) {
            return new FetchedKey(given, /* exported= */ true);
        }
    }

    /**
     * Returns this key if pg_tde would get it too. pg_tde asks with Get, which some servers refuse for a revoked key.
     *
     * @throws KeysFailed if the key was only exported. It is closed then
     */
    public FetchedKey asPgTdeGetsIt() {
        if (!exported) {
            return this;
        }
        close();
        throw new KeysFailed(
                KeysFailed.Reason.STATE,
                "key \"" + name + "\" is " + state.word() + ", and its KMIP server no longer gives it to pg_tde",
                null,
                null);
    }

    @Override
    public void close() {
        bytes.close();
    }

    @Override
    public String toString() {
        return "FetchedKey[" + bytes.length() + " bytes, check value " + check + "]";
    }
}
