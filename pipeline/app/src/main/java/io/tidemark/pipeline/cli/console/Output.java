package io.tidemark.pipeline.cli.console;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.repository.json.Json;
import java.io.PrintStream;
import java.util.function.Supplier;

/** One stream of a console. Messages and results become text here, and their commands get the options that lead to the user's cluster. */
public final class Output {
    private final PrintStream stream;
    private final Supplier<ClusterHints> hints;

    Output(PrintStream stream, Supplier<ClusterHints> hints) {
        this.stream = stream;
        this.hints = hints;
    }

    /** Prints a message, in which backticks mark each {@link ShownCommand}. */
    public void println(String message) {
        stream.println(hints.get().in(message));
    }

    public void println() {
        stream.println();
    }

    /** Prints a result as one line of JSON. */
    public void json(Object result) {
        stream.println(Json.of(result, hints.get()));
    }

    /** Returns the stream itself, for data and for the user's own text. */
    public PrintStream verbatim() {
        return stream;
    }
}
