package io.tidemark.kmip;

import io.netty.buffer.ByteBuf;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The bytes of a key. They are compared in constant time, never printed, and overwritten by {@link #close()}, which the owner
 * calls. Usable from any thread. Closing twice is allowed; using a closed key is an error. To find all code that touches raw
 * keys, search for {@code insecure}.
 */
public final class KeyMaterial implements AutoCloseable {
    private final byte[] bytes;
    private volatile boolean closed;

    private KeyMaterial(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Copies the bytes. The caller keeps its own array and overwrites it. */
    public static KeyMaterial copyOf(byte[] bytes) {
        return new KeyMaterial(bytes.clone());
    }

    /** Reads a key from a buffer, which is lent, and overwrites it there with zeros, because pooled buffers are used again. */
    public static KeyMaterial readAndWipe(ByteBuf in, int length) {
        int from = in.readerIndex();
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        in.setZero(from, length);
        return new KeyMaterial(bytes);
    }

    /** Returns the length in bytes. */
    public int length() {
        return bytes.length;
    }

    /**
     * Returns a copy of the bytes. The caller owns it and overwrites it after use.
     *
     * @throws IllegalStateException after {@link #close()}
     */
    public byte[] insecureCopy() {
        return open().clone();
    }

    /** Returns whether both hold the same bytes, in constant time. */
    public boolean matches(KeyMaterial other) {
        return MessageDigest.isEqual(open(), other.open());
    }

    /** Compares like {@link #matches}. A closed key equals only itself. */
    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof KeyMaterial material && !closed && !material.closed && matches(material);
    }

    /** Uses only the length, because a hash of the bytes would help to guess them. */
    @Override
    public int hashCode() {
        return bytes.length;
    }

    @Override
    public void close() {
        closed = true;
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public String toString() {
        return "KeyMaterial[" + bytes.length + "]";
    }

    private byte[] open() {
        if (closed) {
            throw new IllegalStateException("key material used after it was wiped");
        }
        return bytes;
    }
}
