package io.tidemark.pipeline.base.config.declaration;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whole numbers with a unit, {@code 30d} or {@code 256MiB}, with or without a blank between them. As in PostgreSQL, {@code MB}
 * means {@code MiB}. Two units are refused because they are ambiguous: a small {@code b} after a capital letter could mean
 * bits, and {@code M} for a time could mean months.
 */
public record Quantity(List<Unit> units) {
    /** @param names all spellings of the unit; messages show the first one */
    record Unit(long factor, List<String> names) {
        Unit(long factor, String... names) {
            this(factor, List.of(names));
        }
    }

    /** Times, in milliseconds. */
    static final Quantity TIME = new Quantity(List.of(
            new Unit(1, "ms", "msec", "millisecond", "milliseconds"),
            new Unit(1000, "s", "sec", "secs", "second", "seconds"),
            new Unit(60_000, "m", "min", "mins", "minute", "minutes"),
            new Unit(3_600_000, "h", "hr", "hrs", "hour", "hours"),
            new Unit(86_400_000, "d", "day", "days"),
            new Unit(604_800_000, "w", "week", "weeks")));

    /** Sizes, in bytes. */
    static final Quantity SIZE = new Quantity(List.of(
            new Unit(1, "B", "byte", "bytes"),
            new Unit(1L << 10, "KiB", "kiB", "kib", "KB", "kB", "kb", "K", "k"),
            new Unit(1L << 20, "MiB", "mib", "MB", "mb", "M", "m"),
            new Unit(1L << 30, "GiB", "gib", "GB", "gb", "G", "g"),
            new Unit(1L << 40, "TiB", "tib", "TB", "tb", "T", "t")));

    public Quantity {
        units = List.copyOf(units);
    }

    Optional<BigInteger> between(String text, String least, String most) {
        Optional<BigInteger> value = parse(text);
        if (value.isEmpty()
                || value.get().compareTo(parse(least).orElseThrow()) < 0
                || value.get().compareTo(parse(most).orElseThrow()) > 0) {
            return Optional.empty();
        }
        return value;
    }

    private Optional<BigInteger> parse(String text) {
        int end = 0;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        Optional<BigInteger> number = SettingText.digits(text.substring(0, end));
        while (end < text.length() && text.charAt(end) == ' ') {
            end++;
        }
        String unit = text.substring(end);
        if (unit.isEmpty()) {
            // Zero needs no unit.
            return number.filter(value -> value.signum() == 0);
        }
        for (Unit known : units) {
            for (String name : known.names()) {
                if (name.equals(unit) || name.length() > 3 && name.equals(unit.toLowerCase(Locale.ROOT))) {
                    return number.map(BigInteger.valueOf(known.factor())::multiply);
                }
            }
        }
        return Optional.empty();
    }

    String unitList() {
        StringBuilder list = new StringBuilder();
        for (Unit unit : units) {
            list.append(list.isEmpty() ? "" : ", ").append(unit.names().get(0));
        }
        return list.toString();
    }
}
