package io.tidemark.pipeline.engine.console;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.hint.ClusterHints;
import io.tidemark.pipeline.json.JsonSentences;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A stream that applies {@link ClusterHints} to each line that is printed with {@code println}. All other output passes as it is. */
final class HintedLines extends PrintStream {
    private final PrintStream next;
    private final AtomicReference<ClusterHints> hints;

    HintedLines(PrintStream next, AtomicReference<ClusterHints> hints) {
        super(next, /* autoFlush= */ true, StandardCharsets.UTF_8);
        this.next = next;
        this.hints = hints;
    }

    @Override
    public void println(@Nullable String text) {
        String line = String.valueOf(text);
        ClusterHints now = requireNonNull(hints.get());
        if (now.mayChange(line)) {
            line = line.startsWith("{\"") ? JsonSentences.changed(line, now::in) : now.in(line);
        }
        next.println(line);
    }

    @Override
    public void println(@Nullable Object text) {
        println(String.valueOf(text));
    }
}
