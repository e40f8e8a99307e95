package io.tidemark.crypto.postgres;

import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A log sequence number: the position of a byte in the WAL, 64 bits, unsigned. PostgreSQL uses zero for "no LSN".
 *
 * <p>Source: PostgreSQL 17, {@code pg_lsn} (src/backend/utils/adt/pg_lsn.c).
 */
public record Lsn(long value) implements Comparable<Lsn> {
    public static final Lsn INVALID = new Lsn(0);

    private static final Pattern PRINTED = Pattern.compile("([0-9A-Fa-f]{1,8})/([0-9A-Fa-f]{1,8})");
    private static final Pattern SIXTEEN_HEX = Pattern.compile("[0-9a-f]{16}");

    /**
     * Parses PostgreSQL's form, {@code 16/B374D848}, in upper or lower case.
     *
     * @throws IllegalArgumentException for anything else
     */
    public static Lsn parse(String text) {
        Matcher matcher = PRINTED.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not an LSN: '" + text + "', expected a position such as 16/B374D848");
        }
        long high = Long.parseUnsignedLong(matcher.group(1), 16);
        long low = Long.parseUnsignedLong(matcher.group(2), 16);
        return new Lsn(high << 32 | low);
    }

    /** Parses the form in object names: sixteen lower-case hex digits without a slash. */
    public static Lsn fromHex16(String text) {
        if (!SIXTEEN_HEX.matcher(text).matches()) {
            throw new IllegalArgumentException("not an LSN of sixteen lower-case hex digits: '" + text + "'");
        }
        return new Lsn(Long.parseUnsignedLong(text, 16));
    }

    /** Returns the form in object names: sixteen lower-case hex digits, so that names are sorted like LSNs. */
    public String hex16() {
        return HexFormat.of().toHexDigits(value);
    }

    /** Returns the position that is {@code bytes} further on. Overflows like PostgreSQL's unsigned numbers. */
    public Lsn plus(long bytes) {
        return new Lsn(value + bytes);
    }

    /** Returns the number of bytes from {@code earlier} to here; negative if {@code earlier} is in fact later. */
    public long distanceFrom(Lsn earlier) {
        return value - earlier.value;
    }

    /**
     * Returns the last multiple of {@code alignment} at or before this position.
     *
     * @param alignment a power of two, in bytes
     */
    public Lsn alignedDown(long alignment) {
        if (Long.bitCount(alignment) != 1) {
            throw new IllegalArgumentException("alignment is not a power of two: " + alignment);
        }
        return new Lsn(value & -alignment);
    }

    /** Returns false for {@code 0/0}. */
    public boolean isValid() {
        return value != 0;
    }

    public boolean isBefore(Lsn other) {
        return compareTo(other) < 0;
    }

    public boolean isAfter(Lsn other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Lsn other) {
        return Long.compareUnsigned(value, other.value);
    }

    /** Returns PostgreSQL's form, {@code 16/B374D848}, which {@link #parse} can read. */
    @Override
    public String toString() {
        return (Long.toHexString(value >>> 32) + "/" + Long.toHexString(value & 0xFFFFFFFFL)).toUpperCase(Locale.ROOT);
    }
}
