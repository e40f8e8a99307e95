package io.tidemark.it.cluster;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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

    /** Returns the texts of which a line must have one. The empty text fits every line. */
    static List<String> of(String scenario, String file) {
        List<String> texts = new ArrayList<>();
        for (String line : file.lines().toList()) {
            String[] parts = line.split(": ", 2);
            if (!line.startsWith("#")
                    && parts.length == 2
                    && List.of(scenario, "*").contains(parts[0])) {
                texts.addAll(parts[1].equals("*") ? List.of("") : List.of(parts[1].split(" \\| ", -1)));
            }
        }
        return texts;
    }
}
