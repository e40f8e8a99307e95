package io.tidemark.pipeline.demo;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.host.ShellWord;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints the demo's output: numbered headings, indented sentences, and the output of commands after a vertical bar. */
final class DemoOutput {
    private static final long MEBIBYTE = 1 << 20;
    private static final int COMMAND_COLUMNS = 96;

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
        lines.accept(fill("%2d  %s", chapters, heading));
    }

    /** Returns the number of the current chapter. */
    int chapter() {
        return chapters;
    }

    void say(String sentence) {
        sentence.lines().forEach(line -> lines.accept("    " + line));
    }

    /** Prints a command as the user would type it. A long one goes on in the next line before an option. */
    void command(String program, List<String> arguments) {
        StringBuilder line = new StringBuilder("    $ " + program);
        String words = arguments.stream().map(ShellWord::of).collect(Collectors.joining(" "));
        for (String part : words.isEmpty() ? List.<String>of() : List.of(words.split(" (?=--)", -1))) {
            if (line.length() + part.length() > COMMAND_COLUMNS) {
                lines.accept(line + " \\");
                line = new StringBuilder("       ");
            }
            line.append(' ').append(part);
        }
        lines.accept(line.toString());
    }

    /** Prints a statement as the user would type it into psql. */
    void statement(String sql) {
        lines.accept("    =# " + sql + ";");
    }

    /** Prints the output of a command. */
    void quote(String output) {
        output.strip().lines().forEach(line -> lines.accept("    | " + line));
    }

    /** Prints those lines of a command's output that begin with a match of the regular expression, without their indentation. */
    void quote(String output, String beginning) {
        Pattern wanted = Pattern.compile(beginning);
        output.lines()
                .map(String::strip)
                .filter(line -> wanted.matcher(line).lookingAt())
                .forEach(this::quote);
    }

    /**
     * Prints a line for each set of rows, which says whether it is as expected.
     *
     * @throws IntegrityFailed if one is not
     */
    void compare(List<TableState> expected, List<TableState> found) {
        for (TableState was : expected) {
            say(fill(
                    "%-24s %6s rows, sha256 %s…, %s",
                    was.table(),
                    count(was.rows()),
                    was.shortDigest(),
                    found.contains(was) ? "the same" : "NOT the same"));
        }
        if (!found.equals(expected)) {
            throw new IntegrityFailed("the rows are not what they were: " + found + " instead of " + expected);
        }
    }

    Instant now() {
        return clock.instant();
    }

    /** Prints the last sentence, and the time that the demo has taken. */
    void verdict(String sentence) {
        title(sentence + " The demo took " + Duration.between(begin, now()).toSeconds() + " s.");
    }

    /** Formats a text in the same way in every locale. */
    static String fill(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }

    static String mebibytes(long bytes) {
        return fill("%.1f MiB", (double) bytes / MEBIBYTE);
    }

    static String count(long number) {
        return fill("%,d", number);
    }
}
