package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.console.WrappedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares what a command has printed with its file in {@code outputs/}, and that file with the manual. */
public final class ExpectedOutput {

    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    /** What differs between runs, or between a test's cluster and the manual's: labels, times, positions, amounts and numbers. */
    private static final Pattern FIGURE =
            Pattern.compile("\\d{8}T\\d{6}Z-\\w+|\\d{4}-\\d\\d-\\d\\d[ T][\\d:.]+(Z| [+-][\\d:]+)|[\\p{XDigit}-]{24,}"
                    + "|\\p{XDigit}+/\\p{XDigit}+\\b|\\d+ min \\d+ s|[\\d.]+ ([KMG]?i?B|m?s|min|h|days)\\b|\\d+");

    private ExpectedOutput() {}

    /**
     * Requires that the text, with the file's figures in place of its own, is shown on a terminal as the file has it.
     *
     * @param page of the manual, which must show the file
     * @return the file's lines
     */
    public static List<String> require(String name, String page, String printed) throws IOException {
        String expected = Files.readString(ROOT.resolve("pipeline/app/src/test/resources/outputs/" + name + ".txt"));
        Matcher figures = FIGURE.matcher(expected);
        String shown = WrappedLines.of(
                FIGURE.matcher(printed).replaceAll(own -> figures.find() ? figures.group() : own.group()));

        // The columns of a table are as wide as its figures.
        assertThat(shown.replaceAll(" {2,}", "  "))
                .as("outputs/%s.txt", name)
                .isEqualTo(expected.replaceAll(" {2,}", "  "));
        assertThat(expected.lines()).allMatch(line -> line.length() <= 100, "fits 100 columns");
        assertThat(Files.readString(ROOT.resolve("docs").resolve(page)).contains("```text\n" + expected + "```"))
                .as("docs/%s shows outputs/%s.txt", page, name)
                .isTrue();
        return expected.lines().toList();
    }
}
