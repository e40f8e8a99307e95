package io.tidemark.it.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares what a command has printed with what the manual shows. */
public final class ShownOutput {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    /** What differs between runs, or between a test's cluster and the manual's. */
    private static final Pattern VARYING = Pattern.compile(String.join(
            "|",
            // places and connections
            "/\\S*(tidemark-demo-[0-9]+|\\.sql)",
            "(?<=--port |127\\.0\\.0\\.1:)[0-9]+",
            "(?<=psql -X -d )'[^']*'",
            // moments, labels, positions in the WAL, and IDs of transactions
            "[0-9]{4}-[0-9]{2}-[0-9]{2}[ T][0-9:.]+(Z|\\+00:00)?",
            "[0-9]{8}T[0-9]{6}Z-\\w+",
            "\\b[0-9A-F]+/[0-9A-F]+\\b( +[0-9]+(?=  ))?",
            "(?<=--xid |transaction )[0-9]+",
            // sizes, durations, and the numbers of files and objects
            "[0-9.]+ ([KM]i)?B\\b",
            "([0-9]+ min )?[0-9.]+ (m?s|min)\\b",
            "[0-9]+(?= objects| files,)",
            "(?<=files {9})[0-9]+",
            // what a rehearsal has looked at
            "(?<=amcheck in )\\w+: [0-9]+",
            "(?<=--sql 1 in )\\w+: \\w+ = [0-9]+",
            "(?<=PostgreSQL 17)\\.[0-9]+"));

    private ShownOutput() {}

    /** Returns the lines of the first block of text below a heading, without what varies. */
    public static List<String> of(String page, String heading) {
        try {
            Matcher block = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "$.*?^```text\n(.*?)^```$")
                    .matcher(Files.readString(ROOT.resolve(page)));
            if (!block.find()) {
                throw new AssertionError(page + " shows no output below " + heading);
            }
            return lasting(block.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines of an output, without what varies, and without the widths of its columns. */
    public static List<String> lasting(String output) {
        return output.lines()
                .map(line -> VARYING.matcher(line)
                        .replaceAll("…")
                        .replaceAll(" +", " ")
                        .stripTrailing())
                .toList();
    }
}
