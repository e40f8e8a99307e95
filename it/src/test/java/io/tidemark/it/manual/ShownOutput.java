package io.tidemark.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares what a command has printed with what the manual shows. */
final class ShownOutput {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    /** What differs from run to run: directories, moments, positions in the WAL, sizes, durations, ports, IDs and versions. */
    private static final Pattern VARYING = Pattern.compile(String.join(
            "|",
            "/\\S*tidemark-demo-[0-9]+",
            "[0-9]{4}-[0-9]{2}-[0-9]{2}[ T][0-9:.]+(Z|\\+00:00)?",
            "\\b[0-9A-F]+/[0-9A-F]+\\b( +[0-9]+(?=  ))?",
            "[0-9.]+ [KM]iB",
            "([0-9]+ min )?[0-9]+ (s|min)\\b",
            "[0-9]+(?= objects)",
            "(?<=files {9})[0-9]+",
            "(?<=--port |--xid |127\\.0\\.0\\.1:)[0-9]+",
            "(?<=PostgreSQL 17)\\.[0-9]+"));

    private ShownOutput() {}

    /** Returns the lines of the first block of text below a heading, without what varies. */
    static List<String> of(String page, String heading) throws IOException {
        Matcher block = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "$.*?^```text\n(.*?)^```$")
                .matcher(Files.readString(ROOT.resolve(page)));
        if (!block.find()) {
            throw new AssertionError(page + " shows no output below " + heading);
        }
        return lasting(block.group(1));
    }

    /** Returns the lines of an output, without what varies. */
    static List<String> lasting(String output) {
        return output.lines()
                .map(line -> VARYING.matcher(line).replaceAll("…").replaceAll(" +", " "))
                .toList();
    }
}
