package io.tidemark.it.cluster;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Reads from {@code expected-warnings.txt} which warnings and errors a scenario causes on purpose. */
final class ExpectedWarnings {
    private ExpectedWarnings() {}

    /** Returns the simple name of the class that JUnit has called on this thread. */
    static String scenario() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith("io.tidemark.it."))
                        .reduce((inner, outer) -> outer))
                .orElseThrow()
                .replaceFirst(".*\\.", "")
                .replaceFirst("\\$.*", "");
    }

    static List<String> ofThisScenario() {
        try (InputStream file = requireNonNull(ExpectedWarnings.class.getResourceAsStream("/expected-warnings.txt"))) {
            return of(scenario(), new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the texts of which a line must have one. A text that begins with {@code @} stands for those of that group. */
    static List<String> of(String scenario, String file) {
        return file.lines()
                .filter(line -> line.startsWith(scenario + ": "))
                .flatMap(line -> Stream.of(line.substring(scenario.length() + 2).split(" \\| ")))
                .flatMap(text -> text.startsWith("@") ? of(text, file).stream() : Stream.of(text))
                .toList();
    }
}
