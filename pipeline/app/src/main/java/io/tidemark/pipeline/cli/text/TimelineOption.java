package io.tidemark.pipeline.cli.text;

import io.tidemark.crypto.postgres.TimelineId;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the value of an option that names a timeline. */
public final class TimelineOption {

    private static final Pattern TIMELINE_OF_FILE =
            Pattern.compile("([0-9A-Fa-f]{8})(?:\\.history|[0-9A-Fa-f]{16}(?:\\.partial)?)?");

    private TimelineOption() {}

    public static TimelineId parse(String text) {
        return parse(text, "");
    }

    /**
     * Reads a decimal number, as PostgreSQL prints it, or the hexadecimal digits of a segment's or history file's name. The
     * whole file name may be given.
     *
     * @param others the end of the error message, with further words that the option takes
     */
    public static TimelineId parse(String text, String others) {
        Matcher file = TIMELINE_OF_FILE.matcher(text);
        if (file.matches()) {
            return TimelineId.parse(file.group(1).toUpperCase(Locale.ROOT));
        }
        if (text.matches("0[xX][0-9A-Fa-f]{1,8}")) {
            return TimelineId.of(Long.parseLong(text.substring(2), 16));
        }
        if (!text.matches("[0-9]{1,10}")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a timeline: expected a number such as 3, a file name's 00000003" + others);
        }
        return TimelineId.of(Long.parseLong(text));
    }
}
