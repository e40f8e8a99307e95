package io.tidemark.pipeline.restore.time;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a point in time. Accepts what people write ({@code 23:26}, {@code yesterday 14:00}, {@code 10 minutes ago}), and what
 * PostgreSQL's log, the logs of containers, journald, {@code date}, {@code ls} and web consoles print.
 *
 * <p>A time without a zone is in the zone of this host. When clocks change, some times come twice or never. Such a time is
 * refused, and the message names both possible times, because a wrong guess would be an hour off.
 */
public final class TimeReader {
    private static final Pattern TIME_OF_DAY = Pattern.compile(
            "(?<!\\d)(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:[.,](\\d{1,9}))?)?(?!\\d)(?: ?([ap])\\.?m\\b\\.?)?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern SINCE_1970 = Pattern.compile("@?(\\d{10})(?:\\.(\\d{1,9}))?|(\\d{13})");
    /** A time without separators, as in the label of a backup. */
    private static final Pattern COMPACT =
            Pattern.compile("(\\d{4})(\\d{2})(\\d{2})T(\\d{2})(\\d{2})(\\d{2})(?=\\D|$)", Pattern.CASE_INSENSITIVE);

    private static final String EXPECTED =
            "write \"2026-11-22 15:00:00\", with its zone where that is not this host's (+01:00, Z or Europe/Paris), \"15:00\","
                    + " \"yesterday 15:00\" or \"10 minutes ago\"";

    private final Instant now;
    private final ZoneId here;

    /** @param clock its zone is used for times without a zone */
    public TimeReader(Clock clock) {
        this.now = clock.instant();
        this.here = clock.getZone();
    }

    /**
     * Reads a time to the microsecond, which is PostgreSQL's precision.
     *
     * @throws UsageError if the text is not a time, or its date can be read in two ways
     * @throws RefusedForSafety if the clocks of the zone show this time twice or never
     */
    public Instant read(String text) {
        String plain = plain(text);
        try {
            return Ago.read(plain, now.atZone(here))
                    .or(() -> since1970(plain))
                    .orElseGet(() -> withTimeOfDay(text, plain))
                    .truncatedTo(ChronoUnit.MICROS);
        } catch (DateTimeException e) {
            throw new UsageError("cannot read the time '" + text + "': " + e.getMessage(), EXPECTED, e);
        }
    }

    /** Removes quotes and brackets around the time, and replaces special spaces and dashes, as web pages have them. */
    private static String plain(String text) {
        String spaced = text.replaceAll("[\\s\\p{Z}\\x{FEFF}\\x{200B}-\\x{200F}]+", " ")
                .replaceAll("[\\x{2010}-\\x{2015}\\x{2212}]", "-")
                .replaceAll("^[ \"'`\\x{2018}-\\x{201F}]+|[ \"'`\\x{2018}-\\x{201F}]+$", "")
                .replaceAll("^\\[(.*)]$", "$1");
        return COMPACT.matcher(spaced).replaceFirst("$1-$2-$3 $4:$5:$6").replaceAll("(?i)(?<=\\d)T(?=\\d)", " ");
    }

    private static Optional<Instant> since1970(String text) {
        Matcher matcher = SINCE_1970.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        if (matcher.group(3) != null) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(matcher.group(3))));
        }
        return Optional.of(Instant.ofEpochSecond(Long.parseLong(matcher.group(1)), nanos(matcher.group(2))));
    }

    private Instant withTimeOfDay(String text, String plain) {
        Matcher matcher = TIME_OF_DAY.matcher(plain);
        if (!matcher.find()) {
            throw new DateTimeException("it has no hour and minute");
        }
        LocalTime time = timeOfDay(matcher);
        // `date` and web pages write the date, or only its year, after the time
        String rest = (plain.substring(0, matcher.start()) + ' ' + plain.substring(matcher.end())).strip();
        DateText date = DateText.find(rest);
        ZoneText zone = ZoneText.parse(date.rest(), here);
        ZonedDateTime today = now.atZone(zone.region());
        LocalDate day = date.day(today.toLocalDate());
        Instant read = instant(text, day.atTime(time), zone);
        if (date.isMissing() && read.isAfter(now)) {
            // at three in the morning, "23:26" means yesterday
            return instant(text, day.minusDays(1).atTime(time), zone);
        }
        return read;
    }

    private static LocalTime timeOfDay(Matcher matcher) {
        int hour = Integer.parseInt(matcher.group(1));
        String half = matcher.group(5);
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("hour " + hour + " cannot have am or pm");
            }
            hour = hour % 12 + (half.toLowerCase(Locale.ROOT).equals("p") ? 12 : 0);
        }
        int second = matcher.group(3) == null ? 0 : Integer.parseInt(matcher.group(3));
        return LocalTime.of(hour, Integer.parseInt(matcher.group(2)), second, nanos(matcher.group(4)));
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    }

    private static Instant instant(String text, LocalDateTime local, ZoneText zone) {
        List<ZoneOffset> offsets = zone.offsets(local);
        if (offsets.size() == 1) {
            return local.toInstant(offsets.get(0));
        }
        boolean never = offsets.isEmpty();
        List<ZoneOffset> readings = never ? zone.around(local) : offsets;
        throw new RefusedForSafety(
                "the time '" + text + "' "
                        + (never ? "never comes" : "comes twice, at " + readings.get(0) + " and " + readings.get(1))
                        + ": the clocks of " + zone.region() + " change then",
                "give the one that you mean: "
                        + readings.stream()
                                .map(offset -> '"' + TargetTime.in(local.toInstant(offset), offset) + '"')
                                .collect(Collectors.joining(" or ")));
    }
}
