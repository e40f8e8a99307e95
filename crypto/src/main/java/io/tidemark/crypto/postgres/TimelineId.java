package io.tidemark.crypto.postgres;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** The number of a timeline: 32 bits, unsigned, never zero. Source: PostgreSQL 17, src/include/access/xlogdefs.h. */
public record TimelineId(int value) implements Comparable<TimelineId> {
    public static final TimelineId FIRST = new TimelineId(1);

    /**
     * Formats names of segments. A search in a long log makes millions of them, for which {@code String.format} is too slow.
     */
    static final HexFormat UPPER_CASE = HexFormat.of().withUpperCase();

    private static final Pattern EIGHT_HEX = Pattern.compile("[0-9A-F]{8}");

    public TimelineId {
        if (value == 0) {
            throw new IllegalArgumentException("timeline 0 does not exist");
        }
    }

    /** @param number as in page headers, pg_control and history files, 1 to 2^32 - 1 */
    public static TimelineId of(long number) {
        if (number < 1 || number > 0xFFFFFFFFL) {
            throw new IllegalArgumentException("invalid timeline: " + number);
        }
        return new TimelineId((int) number);
    }

    /** Parses eight upper-case hex digits, as in names of WAL segments. */
    public static TimelineId parse(String text) {
        if (!EIGHT_HEX.matcher(text).matches()) {
            throw new IllegalArgumentException("not a timeline of eight upper-case hex digits: '" + text + "'");
        }
        return new TimelineId(Integer.parseUnsignedInt(text, 16));
    }

    /** Returns the number as PostgreSQL prints it in messages and history files. */
    public long number() {
        return Integer.toUnsignedLong(value);
    }

    @Override
    public int compareTo(TimelineId other) {
        return Integer.compareUnsigned(value, other.value);
    }

    /** Returns eight upper-case hex digits, which {@link #parse} can read. */
    @Override
    public String toString() {
        return UPPER_CASE.toHexDigits(value);
    }
}
