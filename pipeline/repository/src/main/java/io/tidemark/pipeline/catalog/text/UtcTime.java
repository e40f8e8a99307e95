package io.tidemark.pipeline.catalog.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;

/** Writes and reads times as the repository format has them: RFC 3339 in UTC with six digits of a second. */
public final class UtcTime {
    private static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private static final String PATTERN = "0000-00-00T00:00:00.000000Z";

    private UtcTime() {}

    /** Returns a text such as {@code 2026-11-22T15:00:00.000000Z}. Parts of a microsecond are cut off. */
    public static String format(Instant time) {
        return FORM.format(time.atOffset(ZoneOffset.UTC));
    }

    /** @throws IllegalArgumentException for any other form or time zone */
    public static Instant parse(String text) {
        try {
            if (hasForm(text)) {
                // An index has thousands of times, for which the formatter would need a second.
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
            return LocalDateTime.parse(text, FORM).toInstant(ZoneOffset.UTC);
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
