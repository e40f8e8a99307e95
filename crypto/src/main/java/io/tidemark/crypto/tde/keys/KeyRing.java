package io.tidemark.crypto.tde.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file in which pg_tde's provider {@code file} stores principal keys. It has records of 292 bytes: {@code name (256, padded
 * with NUL) ‖ key (32) ‖ length (u32, the server's byte order)}. pg_tde appends records and never removes any. Close this
 * object to wipe the keys.
 *
 * <p>pg_tde ignores the case of names, and takes the first record that matches. Two records with one name exist only if
 * somebody has joined two files. {@link #named} returns all of them.
 */
public final class KeyRing implements AutoCloseable {
    private static final int NAME_BYTES = 256;
    private static final int KEY_BYTES = 32;
    private static final int RECORD_BYTES = NAME_BYTES + KEY_BYTES + 4;

    private final List<KeyRingEntry> entries;

    private KeyRing(List<KeyRingEntry> entries) {
        this.entries = List.copyOf(entries);
    }

    /** Returns whether a file of this length can be a key ring with at least one key. */
    public static boolean canHave(long bytes) {
        return bytes > 0 && bytes % RECORD_BYTES == 0;
    }

    /** Returns how many bytes belong to whole records. If some are left, the file was copied while a record was being added. */
    public static int wholeBytes(int bytes) {
        return bytes - bytes % RECORD_BYTES;
    }

    /**
     * @param content the whole file; the caller owns it and wipes it
     * @throws MalformedKey if this is not a key ring of pg_tde; the message quotes no byte of it
     */
    public static KeyRing read(byte[] content) {
        if (content.length % RECORD_BYTES != 0) {
            throw new MalformedKey("key ring of " + content.length + " bytes, which is not a multiple of "
                    + RECORD_BYTES + ": it is truncated, or not a key ring of pg_tde");
        }
        List<KeyRingEntry> entries = new ArrayList<>();
        try {
            for (int start = 0; start < content.length; start += RECORD_BYTES) {
                entries.add(entry(content, start));
            }
        } catch (MalformedKey malformed) {
            entries.forEach(entry -> entry.key().close());
            throw malformed;
        }
        return new KeyRing(entries);
    }

    /**
     * Returns a record that can be appended to any key ring, also to an empty one. If the ring already has a key of that name,
     * pg_tde would use the other one: see {@link #named}.
     *
     * @param name 1 to 255 bytes in UTF-8
     * @param key 16 or 32 bytes, lent
     * @return 292 bytes that contain the plain key: the caller wipes them
     */
    public static byte[] record(String name, SecretBytes key) {
        if (key.length() != 16 && key.length() != KEY_BYTES) {
            throw new IllegalArgumentException("a principal key has 16 or 32 bytes, not " + key.length());
        }
        byte[] raw = key.copy(KeyAccess.insecure());
        try {
            return ByteBuffer.allocate(RECORD_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(Content.padded(name, NAME_BYTES, "name of a principal key"))
                    .put(raw)
                    .position(NAME_BYTES + KEY_BYTES)
                    .putInt(raw.length)
                    .array();
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    /** Returns all keys, in the order of the file. */
    public List<KeyRingEntry> entries() {
        return entries;
    }

    /** Returns the keys with this name, compared as pg_tde does. pg_tde would use the first. */
    public List<KeyRingEntry> named(String name) {
        return entries.stream().filter(entry -> same(entry.name(), name)).toList();
    }

    @Override
    public void close() {
        entries.forEach(entry -> entry.key().close());
    }

    @Override
    public String toString() {
        return "KeyRing[" + entries.size() + " keys]";
    }

    private static KeyRingEntry entry(byte[] content, int start) {
        int number = start / RECORD_BYTES + 1;
        int end = start;
        while (end < start + NAME_BYTES && content[end] != 0) {
            end++;
        }
        if (end == start || end == start + NAME_BYTES) {
            throw new MalformedKey(
                    "record " + number + " of the key ring has an unterminated name: not a key ring of pg_tde");
        }
        int length = length(content, start + NAME_BYTES + KEY_BYTES, number);
        byte[] raw = Arrays.copyOfRange(content, start + NAME_BYTES, start + NAME_BYTES + length);
        try {
            return new KeyRingEntry(
                    new String(content, start, end - start, UTF_8), SecretBytes.copyOf(raw), CheckValue.of(raw));
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    /**
     * Returns the length of a key, 16 or 32. It is read in both byte orders, which cannot be confused for these two numbers.
     */
    private static int length(byte[] content, int at, int number) {
        int little = (content[at] & 0xff)
                | (content[at + 1] & 0xff) << 8
                | (content[at + 2] & 0xff) << 16
                | (content[at + 3] & 0xff) << 24;
        for (int length : new int[] {little, Integer.reverseBytes(little)}) {
            if (length == 16 || length == 32) {
                return length;
            }
        }
        throw new MalformedKey("record " + number + " of the key ring has a key of " + Integer.toUnsignedString(little)
                + " bytes, expected 16 or 32");
    }

    /** Compares names without regard to the case of ASCII letters, like strcasecmp for UTF-8. */
    private static boolean same(String one, String other) {
        if (one.length() != other.length()) {
            return false;
        }
        for (int i = 0; i < one.length(); i++) {
            if (lower(one.charAt(i)) != lower(other.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static int lower(char character) {
        return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }
}
