package io.tidemark.pipeline.restore.time;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.Month;
import java.time.MonthDay;
import java.time.format.TextStyle;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The date in a text from which the time of day was already removed. Only the zone is left then.
 *
 * @param found returns the date, given today's date; null if the text has no date
 * @param rest the text without the date
 */
record DateText(@Nullable UnaryOperator<LocalDate> found, String rest) {
    private static final String MONTHS = "(jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?"
            + "|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)\\.?";
    private static final Pattern YEAR_FIRST = pattern("(\\d{4})([-/.])(\\d{1,2})\\2(\\d{1,2})");
    private static final Pattern YEAR_LAST = pattern("(\\d{1,2})([-/.])(\\d{1,2})\\2(\\d{2,4})");
    private static final Pattern DAY_MONTH =
            pattern("(\\d{1,2})(?:st|nd|rd|th|\\.)?[ /-]?" + MONTHS + "(?:[/,-]? ?(\\d{4}))?");
    private static final Pattern MONTH_DAY = pattern(MONTHS + " (\\d{1,2})(?:st|nd|rd|th)?(?:,? (\\d{4}))?");
    private static final Pattern DAYS_AGO = pattern("(today|yesterday|tomorrow)|(\\d+) days? ago");
    private static final Pattern WEEKDAY = pattern("(mon|tue|wed|thu|fri|sat|sun)(?:s|rs|(?:s|nes|rs|ur)?day)?\\.?,?");
    /** The command {@code date} prints the year after the zone. */
    private static final Pattern YEAR_AT_END = Pattern.compile("(?:^| )(\\d{4})$");

    private static Pattern pattern(String date) {
        return Pattern.compile("(?<![\\w+/-])" + date + "(?![\\w])", Pattern.CASE_INSENSITIVE);
    }

    boolean isMissing() {
        return found == null;
    }

    /** @throws DateTimeException if there is no such day */
    LocalDate day(LocalDate today) {
        return found == null ? today : found.apply(today);
    }

    /** @throws DateTimeException if the text is not a date, or can be read in several ways */
    static DateText find(String given) {
        String text = given.replaceAll(" +", " ");
        Matcher weekday = WEEKDAY.matcher(text);
        if (!weekday.find()) {
            return dated(text);
        }
        DateText date = dated(without(text, weekday));
        if (date.isMissing()) {
            throw new DateTimeException("'" + weekday.group() + "' alone is not a date: write the date");
        }
        String name = weekday.group(1);
        return new DateText(today -> onWeekday(date.day(today), name), date.rest());
    }

    /** Checks the name of the weekday. If it is wrong, the user means another date. */
    private static LocalDate onWeekday(LocalDate day, String name) {
        String right = day.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.ENGLISH);
        if (!right.regionMatches(/* ignoreCase= */ true, 0, name, 0, name.length())) {
            throw new DateTimeException(day + " is a " + right);
        }
        return day;
    }

    private static DateText dated(String text) {
        Matcher date = YEAR_FIRST.matcher(text);
        if (date.find()) {
            LocalDate day = LocalDate.of(number(date, 1), number(date, 3), number(date, 4));
            return new DateText(today -> day, without(text, date));
        }
        date = YEAR_LAST.matcher(text);
        if (date.find()) {
            throw new DateTimeException("'" + date.group()
                    + "' has the day first for some, and the month for others: write year-month-day");
        }
        date = DAYS_AGO.matcher(text);
        if (date.find()) {
            int days = daysAgo(date);
            return new DateText(today -> today.minusDays(days), without(text, date));
        }
        date = DAY_MONTH.matcher(text);
        if (date.find()) {
            return ofMonth(date.group(2), number(date, 1), date.group(3), without(text, date));
        }
        date = MONTH_DAY.matcher(text);
        if (date.find()) {
            return ofMonth(date.group(1), number(date, 2), date.group(3), without(text, date));
        }
        return new DateText(null, text);
    }

    private static int number(Matcher matcher, int group) {
        return Integer.parseInt(matcher.group(group));
    }

    private static int daysAgo(Matcher date) {
        if (date.group(1) == null) {
            return number(date, 2);
        }
        return switch (date.group(1).toLowerCase(Locale.ROOT)) {
            case "today" -> 0;
            case "yesterday" -> 1;
            default -> -1;
        };
    }

    private static DateText ofMonth(String name, int day, @Nullable String year, String rest) {
        Month month = Month.of("janfebmaraprmayjunjulaugsepoctnovdec"
                                .indexOf(name.substring(0, 3).toLowerCase(Locale.ROOT))
                        / 3
                + 1);
        Matcher atEnd = YEAR_AT_END.matcher(rest);
        if (year != null) {
            LocalDate date = LocalDate.of(Integer.parseInt(year), month, day);
            return new DateText(today -> date, rest);
        }
        if (atEnd.find()) {
            LocalDate date = LocalDate.of(Integer.parseInt(atEnd.group(1)), month, day);
            return new DateText(today -> date, rest.substring(0, atEnd.start()).strip());
        }
        MonthDay date = MonthDay.of(month, day);
        return new DateText(today -> latest(date, today), rest);
    }

    /**
     * Returns the last day with this month and day, because journald and {@code ls} leave out the year. It may also be
     * tomorrow, because another time zone may have that date already.
     */
    private static LocalDate latest(MonthDay date, LocalDate today) {
        int year = today.getYear() + 1;
        while (!date.isValidYear(year) || date.atYear(year).isAfter(today.plusDays(1))) {
            year--;
        }
        return date.atYear(year);
    }

    /** Removes the date, and commas and small words around it. */
    private static String without(String text, Matcher found) {
        return (text.substring(0, found.start()) + ' ' + text.substring(found.end()))
                .replaceAll("(?i)(?:^| )(?:at|on)(?= |$)", " ")
                .replaceAll("[, ]*(?: |$)", " ")
                .replaceAll("^[ :]+", "")
                .strip();
    }
}
