package io.tidemark.it.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects what Tidemark and its libraries warn of during a scenario. PostgreSQL's own warnings do not count. */
final class Warnings {
    /** A line of the log, of archive_command or of a report, and what Java and Netty print by themselves. */
    private static final Pattern WARNING =
            Pattern.compile("^\\d{4}-\\S+T\\S+ (WARN|ERROR) |tidemark: (warning|error): |^ *(WARN|FAIL) "
                    + "|^WARNING: |^SLF4J|VM warning: |^Exception in thread ");

    /** No scenario may expect this, nor a leak: it is a fault of the text. */
    private static final String ESCAPED_HINT = "\\u000aHINT";

    private final String scenario = ExpectedWarnings.scenario();
    private final List<String> expected;
    private final Queue<String> unexpected = new ConcurrentLinkedQueue<>();

    /** @param expected a warning may appear if its line has one of these texts, such as a code */
    Warnings(List<String> expected) {
        this.expected = new CopyOnWriteArrayList<>(expected);
    }

    void expectAlso(String text) {
        expected.add(text);
    }

    void read(String source, String text) {
        text.lines()
                .filter(line -> line.contains(ESCAPED_HINT)
                        || line.contains("LEAK: ")
                        || WARNING.matcher(line).find() && expected.stream().noneMatch(line::contains))
                .forEach(line -> unexpected.add(source + ": " + withStack(line, text)));
    }

    /** Reads the files in a directory whose names end with {@code .log}. */
    void readLogs(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                read(log.getFileName().toString(), Files.readString(log, StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends the unexpected lines to a file, so that they fail nothing. */
    void moveTo(Path collection) {
        List<String> lines =
                unexpected.stream().map(line -> scenario + " " + line).toList();
        unexpected.clear();
        try {
            Files.write(collection, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void requireNone() {
        String lines = String.join("\n", unexpected);
        unexpected.clear();
        if (!lines.isEmpty()) {
            throw new AssertionError(
                    "expected-warnings.txt does not list these warnings for " + scenario + ":\n" + lines);
        }
    }

    /** An uncaught exception may be hard to repeat, so its stack is shown too. */
    private static String withStack(String line, String text) {
        return line
                + text.substring(text.indexOf(line))
                        .lines()
                        .skip(1)
                        .takeWhile(next -> line.startsWith("Exception") && next.startsWith("\tat "))
                        .map(next -> "\n" + next)
                        .collect(Collectors.joining());
    }
}
