package io.tidemark.pipeline.extras.demo;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;

/** Prints the demo's output: numbered headings, indented sentences, and the output of commands after a vertical bar. */
final class DemoOutput {
    private static final long MEBIBYTE = 1 << 20;

    private final Consumer<String> lines;
    private final Clock clock;
    private final Instant begin;
    private int chapters;

    DemoOutput(Consumer<String> lines, Clock clock) {
        this.lines = lines;
        this.clock = clock;
        this.begin = clock.instant();
    }

    /** Prints a heading without a number. */
    void title(String text) {
        lines.accept(text);
    }

    void chapter(String heading) {
        chapters++;
        lines.accept("");
        lines.accept(fill("%2d  %s", chapters, heading));
    }

    /** Returns the number of the current chapter. */
    int chapter() {
        return chapters;
    }

    void say(String sentence) {
        sentence.lines().forEach(line -> lines.accept("    " + line));
    }

    /** Prints a command as the user would type it. */
    void command(String line) {
        lines.accept("    $ " + line);
    }

    /** Prints the output of a command. */
    void quote(String output) {
        output.strip().lines().forEach(line -> lines.accept("    | " + line));
    }

    Duration since(Instant since) {
        return Duration.between(since, clock.instant());
    }

    Instant now() {
        return clock.instant();
    }

    Duration sinceTheBeginning() {
        return since(begin);
    }

    /** Formats a text in the same way in every locale. */
    static String fill(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }

    static String seconds(Duration duration) {
        return fill("%.1f s", duration.toMillis() / 1000.0);
    }

    static String mebibytes(long bytes) {
        return fill("%.1f MiB", (double) bytes / MEBIBYTE);
    }

    static String rate(long bytes, Duration duration) {
        double seconds = Math.max(1, duration.toMillis()) / 1000.0;
        return fill("%.0f MiB/s", bytes / seconds / MEBIBYTE);
    }

    static String count(long number) {
        return fill("%,d", number);
    }
}
