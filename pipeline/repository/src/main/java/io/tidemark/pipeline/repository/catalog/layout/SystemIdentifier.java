package io.tidemark.pipeline.repository.catalog.layout;

import java.util.regex.Pattern;

/**
 * PostgreSQL's system identifier: an unsigned number of 64 bits, made by initdb and never zero. The names of most objects begin
 * with it.
 *
 * <p>Source: PostgreSQL 17, src/include/catalog/pg_control.h.
 */
public record SystemIdentifier(long value) implements Comparable<SystemIdentifier> {
    private static final Pattern DECIMAL = Pattern.compile("[1-9][0-9]{0,19}");

    public SystemIdentifier {
        if (value == 0) {
            throw new IllegalArgumentException("system identifier 0 does not exist");
        }
    }

    /** Parses the decimal form, without sign or leading zeros. */
    public static SystemIdentifier parse(String text) {
        if (isDecimal(text)) {
            return new SystemIdentifier(Long.parseUnsignedLong(text));
        }
        throw new IllegalArgumentException(
                "not a system identifier: '" + text + "', expected a number such as 7710995161739907408");
    }

    /** Whether {@link #parse} accepts the text. */
    public static boolean isDecimal(String text) {
        return DECIMAL.matcher(text).matches() && (text.length() < 20 || text.compareTo("18446744073709551615") <= 0);
    }

    @Override
    public int compareTo(SystemIdentifier other) {
        return Long.compareUnsigned(value, other.value);
    }

    /** Returns the decimal form, as pg_controldata prints it. */
    @Override
    public String toString() {
        return Long.toUnsignedString(value);
    }
}
