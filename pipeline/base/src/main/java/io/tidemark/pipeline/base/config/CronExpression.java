package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.SettingText;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A time in the five fields of crontab: minute, hour, day of the month, month, day of the week. The times are those of a wall
 * clock. If both kinds of day are restricted, a day that fits one of them is enough, as in every cron. The parser is written by
 * hand and not with regular expressions, because every command reads the configuration, and archive-push does so for each
 * segment. Sources: POSIX.1-2017, crontab; names, steps and 7 for Sunday as in Debian's cron.
 */
public final class CronExpression {
    /** Between two days of 29 February there can be eight years. */
    private static final int MOST_DAYS = 8 * 366;

    private static final List<Field> FIELDS = List.of(
            new Field(0, 59, List.of()),
            new Field(0, 23, List.of()),
            new Field(1, 31, List.of()),
            new Field(
                    1, 12, List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")),
            new Field(0, 7, List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat")));

    private final String text;
    /** For each field, one bit for each value that is allowed. */
    private final long[] allowed;

    private final boolean eitherDay;

    private record Field(int least, int most, List<String> names) {
        /** Returns the allowed values as bits; 0 if the text is not a valid field. */
        long bits(String field) {
            long bits = 0;
            for (String part : SettingText.split(field, ',')) {
                long more = bitsOfPart(part);
                if (more == 0) {
                    return 0;
                }
                bits |= more;
            }
            return bits;
        }

        private long bitsOfPart(String part) {
            int slash = part.indexOf('/');
            String range = slash < 0 ? part : part.substring(0, slash);
            int step = slash < 0 ? 1 : number(part.substring(slash + 1), 1, most);
            int dash = range.indexOf('-');
            int from = range.equals("*") ? least : value(dash < 0 ? range : range.substring(0, dash));
            int to = range.equals("*") ? most : dash < 0 ? from : value(range.substring(dash + 1));
            boolean stepOfOneValue = slash >= 0 && dash < 0 && !range.equals("*");
            if (step < 1 || from < 0 || to < from || stepOfOneValue) {
                return 0;
            }
            long bits = 0;
            for (int value = from; value <= to; value += step) {
                bits |= 1L << value;
            }
            return bits;
        }

        /** Returns -1 if the word is not a valid value. */
        private int value(String word) {
            int name = names.indexOf(word.toLowerCase(Locale.ROOT));
            return name >= 0 ? name + least : number(word, least, most);
        }

        private static int number(String digits, int least, int most) {
            return digits.length() > 2
                    ? -1
                    : SettingText.digits(digits)
                            .map(number -> number.intValue())
                            .filter(number -> number >= least && number <= most)
                            .orElse(-1);
        }
    }

    private CronExpression(List<String> fields, long[] allowed) {
        this.text = String.join(" ", fields);
        this.allowed = allowed;
        this.eitherDay = !fields.get(2).startsWith("*") && !fields.get(4).startsWith("*");
        // Both 0 and 7 stand for Sunday.
        allowed[4] |= allowed[4] >> 7 & 1;
    }

    /** Returns empty if the text is not valid, or names a date that never comes, such as 30 February. */
    public static Optional<CronExpression> parse(String text) {
        List<String> fields = new ArrayList<>(SettingText.split(text.replace('\t', ' '), ' '));
        fields.removeIf(String::isEmpty);
        if (fields.size() != FIELDS.size()) {
            return Optional.empty();
        }
        long[] allowed = new long[FIELDS.size()];
        for (int i = 0; i < allowed.length; i++) {
            allowed[i] = FIELDS.get(i).bits(fields.get(i));
            if (allowed[i] == 0) {
                return Optional.empty();
            }
        }
        CronExpression found = new CronExpression(fields, allowed);
        return found.eitherDay || found.hasDate() ? Optional.of(found) : Optional.empty();
    }

    /** Returns whether any allowed day exists in any allowed month. February counts with 29 days. */
    private boolean hasDate() {
        for (int month = 1; month <= 12; month++) {
            long days = (1L << java.time.Month.of(month).maxLength() + 1) - 1;
            if ((allowed[3] >> month & 1) == 1 && (allowed[2] & days) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first matching time after the given one. */
    public LocalDateTime next(LocalDateTime after) {
        LocalDate day = after.toLocalDate();
        for (int i = 0; i <= MOST_DAYS; i++, day = day.plusDays(1)) {
            int minute = !isOn(day) ? -1 : minute(i == 0 ? minuteOfDay(after) + 1 : 0, 1);
            if (minute >= 0) {
                return day.atTime(LocalTime.ofSecondOfDay(minute * 60L));
            }
        }
        throw new IllegalStateException("\"" + text + "\" does not come after " + after);
    }

    /** Returns the last matching time that is not after the given one. */
    public LocalDateTime last(LocalDateTime until) {
        LocalDate day = until.toLocalDate();
        for (int i = 0; i <= MOST_DAYS; i++, day = day.minusDays(1)) {
            int minute = !isOn(day) ? -1 : minute(i == 0 ? minuteOfDay(until) : 24 * 60 - 1, -1);
            if (minute >= 0) {
                return day.atTime(LocalTime.ofSecondOfDay(minute * 60L));
            }
        }
        throw new IllegalStateException("\"" + text + "\" did not come before " + until);
    }

    private static int minuteOfDay(LocalDateTime time) {
        return time.getHour() * 60 + time.getMinute();
    }

    private boolean isOn(LocalDate day) {
        boolean month = (allowed[3] >> day.getMonthValue() & 1) == 1;
        boolean ofMonth = (allowed[2] >> day.getDayOfMonth() & 1) == 1;
        boolean ofWeek = (allowed[4] >> day.getDayOfWeek().getValue() % 7 & 1) == 1;
        return month && (eitherDay ? ofMonth || ofWeek : ofMonth && ofWeek);
    }

    /**
     * Returns the first matching minute of the day, searching from the given minute forwards (1) or backwards (-1); -1 if there
     * is none.
     */
    private int minute(int from, int direction) {
        for (int minute = from; minute >= 0 && minute < 24 * 60; minute += direction) {
            if ((allowed[1] >> minute / 60 & 1) == 1 && (allowed[0] >> minute % 60 & 1) == 1) {
                return minute;
            }
        }
        return -1;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CronExpression same && same.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns the expression as it was written, with single blanks. */
    @Override
    public String toString() {
        return text;
    }
}
