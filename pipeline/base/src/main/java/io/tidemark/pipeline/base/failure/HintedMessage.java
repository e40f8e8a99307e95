package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/**
 * A message and its hint, for printing. The exceptions of {@code sinks} and {@code crypto} have both in one text, so that any program which logs them
 * shows the hint. Only this class takes such a text apart.
 */
public record HintedMessage(String text, @Nullable String hint) {
    private static final String BETWEEN = "\nHINT: ";

    public static HintedMessage read(String message) {
        int at = message.indexOf(BETWEEN);
        return at < 0
                ? new HintedMessage(message, null)
                : new HintedMessage(message.substring(0, at), message.substring(at + BETWEEN.length()));
    }

    /** Returns the message of one of our failures in the form of those modules. */
    public static String of(TidemarkException failure) {
        return failure.getMessage() + failure.hint().map(hint -> BETWEEN + hint).orElse("");
    }

    public static String inOneLine(String message) {
        return message.replace(BETWEEN, ". HINT: ");
    }
}
