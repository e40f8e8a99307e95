package io.tidemark.pipeline.cli.command;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the value of an option such as {@code --timeout}. */
public final class DurationOption {
    private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,4})([smhd])");

    private DurationOption() {}

    public static Duration read(String option, String text) {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw new UsageError(
                    option + " '" + Printable.of(text) + "', expected a duration such as 60s, 90m, 24h or 7d");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
    }
}
