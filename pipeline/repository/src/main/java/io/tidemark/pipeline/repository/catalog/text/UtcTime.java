package io.tidemark.pipeline.repository.catalog.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;

/** Writes and reads times as the repository format has them: RFC 3339 in UTC with six digits of a second. */
public final class UtcTime {
    private static final String PATTERN = "0000-00-00T00:00:00.000000Z";

    private UtcTime() {}

    /** Java's formatter is slow to load and to run, so only times outside of {@link #PATTERN} use it. */
    private static final class Form {
        static final DateTimeFormatter ANY_YEAR = DateTimeFormatter.ofPattern(
                        "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Returns a text such as {@code 2026-11-22T15:00:00.000000Z}. Parts of a microsecond are cut off. */
    public static String format(Instant time) {
        LocalDateTime at = LocalDateTime.ofEpochSecond(time.getEpochSecond(), time.getNano(), ZoneOffset.UTC);
        if (at.getYear() < 0 || at.getYear() > 9999) {
            return Form.ANY_YEAR.format(at);
        }
        char[] text = PATTERN.toCharArray();
        put(text, 4, at.getYear());
        put(text, 7, at.getMonthValue());
        put(text, 10, at.getDayOfMonth());
        put(text, 13, at.getHour());
        put(text, 16, at.getMinute());
        put(text, 19, at.getSecond());
        put(text, 26, at.getNano() / 1000);
        return new String(text);
    }

    /** Writes the digits of a number so that they end before {@code end}. */
    private static void put(char[] text, int end, int number) {
        int at = end;
        for (int left = number; left > 0; left /= 10) {
            text[--at] = (char) ('0' + left % 10);
        }
    }

    /** @throws IllegalArgumentException for any other form or time zone */
    public static Instant parse(String text) {
        try {
            if (hasForm(text)) {

                return LocalDateTime.of(
                                number(text, 0, 4),
                                number(text, 5, 7),
                                number(text, 8, 10),
                                number(text, 11, 13),
                                number(text, 14, 16),
                                number(text, 17, 19),
                                1000 * number(text, 20, 26))
                        .toInstant(ZoneOffset.UTC);
            }
            return LocalDateTime.parse(text, Form.ANY_YEAR).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException refused) {
            throw new IllegalArgumentException(
                    "not a time: '" + text + "', expected a time such as 2026-11-22T15:00:00.000000Z", refused);
        }
    }

    private static boolean hasForm(String text) {
        if (text.length() != PATTERN.length()) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char found = text.charAt(i);
            char wanted = PATTERN.charAt(i);
            if (wanted == '0' ? found < '0' || found > '9' : found != wanted) {
                return false;
            }
        }
        return true;
    }

    private static int number(String text, int from, int end) {
        return Integer.parseInt(text, from, end, 10);
    }
}
