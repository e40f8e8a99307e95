package io.tidemark.pipeline.restore.time;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads times that are counted back from now: {@code 10 minutes ago}, {@code 1h 30min ago}, {@code -2h} as journalctl accepts
 * it, and {@code now}.
 */
final class Ago {
    private static final String AMOUNT = "(\\d{1,9} ?|an? |half an )([a-z]++)";
    private static final Pattern PART = Pattern.compile(AMOUNT);
    private static final Pattern ALL =
            Pattern.compile("-((?:" + AMOUNT + " ?)+)|((?:" + AMOUNT + "(?:,? and |, ?| )?)+) ago");

    private Ago() {}

    /**
     * Returns the time. Empty if the text has another form.
     *
     * @throws DateTimeException if the unit is unknown, or has no fixed length, as a month
     */
    static Optional<Instant> read(String text, ZonedDateTime now) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.equals("now")) {
            return Optional.of(now.toInstant());
        }
        Matcher all = ALL.matcher(lower);
        if (!all.matches()) {
            return Optional.empty();
        }
        ZonedDateTime time = now;
        Matcher part = PART.matcher(all.group(1) == null ? all.group(4) : all.group(1));
        while (part.find()) {
            time = minus(time, part.group(1), part.group(2));
        }
        return Optional.of(time.toInstant());
    }

    private static ZonedDateTime minus(ZonedDateTime time, String amount, String name) {
        ChronoUnit unit = unit(name);
        if (amount.startsWith("half")) {
            return time.minusNanos(unit.getDuration().toNanos() / 2);
        }
        return time.minus(amount.startsWith("a") ? 1 : Long.parseLong(amount.strip()), unit);
    }

    private static ChronoUnit unit(String name) {
        return switch (name) {
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            case "w", "week", "weeks" -> ChronoUnit.WEEKS;
            default -> throw new DateTimeException("'" + name + "' is not seconds, minutes, hours, days or weeks");
        };
    }
}
