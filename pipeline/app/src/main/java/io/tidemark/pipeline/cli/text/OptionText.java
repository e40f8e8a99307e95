package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Function;

/** Reads the value of an option. */
public final class OptionText {
    private OptionText() {}

    /**
     * Returns the parsed value.
     *
     * @param parser throws {@link IllegalArgumentException} if it does not accept the text
     * @throws UsageError with the name of the option
     */
    public static <T> T parsed(String option, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new UsageError(option + ": " + e.getMessage(), e);
        }
    }

    /** Returns the absolute path that an option names. */
    public static Path path(String option, Path workingDirectory, String text) {
        try {
            return workingDirectory.resolve(text).normalize();
        } catch (InvalidPathException e) {
            throw new UsageError(option + " '" + text + "' is not a path: " + e.getReason(), e);
        }
    }
}
