package io.tidemark.crypto;

import static java.util.Objects.requireNonNull;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Secret bytes, such as a key. They are returned only to callers with a {@link KeyAccess}, compared in constant time, and wiped
 * by {@link #close()}. {@code toString} shows only their length. Any thread may use them. Closing twice is allowed; use after
 * closing fails.
 */
public final class SecretBytes implements AutoCloseable {
    private final byte[] bytes;
    private volatile boolean closed;

    private SecretBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Copies the bytes. The caller still owns its own array, and wipes it. */
    public static SecretBytes copyOf(byte[] bytes) {
        return new SecretBytes(bytes.clone());
    }

    /** Returns a new secret of so many random bytes. */
    public static SecretBytes random(int length, SecureRandom random) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return new SecretBytes(bytes);
    }

    public int length() {
        return bytes.length;
    }

    /**
     * Returns a copy of the bytes, which the caller owns and wipes.
     *
     * @throws IllegalStateException after {@link #close()}
     */
    public byte[] copy(KeyAccess access) {
        requireNonNull(access);
        return open().clone();
    }

    /** Returns a copy that has to be closed separately. */
    public SecretBytes duplicate() {
        return copyOf(open());
    }

    /** Returns whether both hold the same bytes. The time that this takes does not show where they differ. */
    public boolean matches(SecretBytes other) {
        return MessageDigest.isEqual(open(), other.open());
    }

    @Override
    public void close() {
        closed = true;
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public String toString() {
        return "SecretBytes[" + bytes.length + "]";
    }

    /** The bytes were used after {@link #close}. A step of an operation that was cancelled may do that. */
    public static final class Wiped extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private Wiped() {
            super("secret bytes used after they were wiped");
        }
    }

    private byte[] open() {
        if (closed) {
            throw new Wiped();
        }
        return bytes;
    }
}
