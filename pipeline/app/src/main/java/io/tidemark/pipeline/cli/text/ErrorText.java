package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.runtime.report.Printable;
import org.jspecify.annotations.Nullable;

/** Formats a failure for a person: a line that says what happened, a line for each detail, and the hint. */
public final class ErrorText {
    private ErrorText() {}

    public static String of(Throwable failure) {
        StringBuilder text = new StringBuilder("tidemark: ").append(lines(SystemWords.of(failure)));
        if (failure instanceof TidemarkException ours) {
            ours.details().forEach(detail -> text.append("\n  ").append(Printable.of(detail)));
            ours.hint().ifPresent(hint -> text.append("\nHINT: ").append(Printable.of(hint)));
        }
        return text.toString();
    }

    /** Returns the failure's message in one line, the hint included; empty if there is no failure. */
    public static String inOneLine(@Nullable Throwable failure) {
        return failure == null ? "" : HintedMessage.inOneLine(String.valueOf(failure.getMessage()));
    }

    /** Some messages have a hint on a second line. Any other line break may come from a hostile name, and is escaped. */
    private static String lines(String message) {
        HintedMessage parts = HintedMessage.read(message);
        String hint = parts.hint();
        return Printable.of(parts.text()) + (hint == null ? "" : "\nHINT: " + Printable.of(hint));
    }
}
