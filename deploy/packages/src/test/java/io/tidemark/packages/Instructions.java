package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds what a user would copy from the manual, or from the output of a command. */
final class Instructions {
    private Instructions() {}

    /** Returns the first block of code in a page of {@code docs} that has this text. Test hosts have PostgreSQL 15. */
    static String block(String page, String text) throws IOException {
        return Pattern.compile("(?ms)^```\\w*\n(.*?)^```$")
                .matcher(Files.readString(Release.ROOT.resolve("docs/" + page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no code with " + text))
                .replace(" 17 main", " 15 main")
                .replaceAll("\\bVERSION\\b", Release.VERSION);
    }

    /** Returns all matches of a pattern, one a line. There must be one. */
    static String printed(String said, String pattern) {
        assertThat(said).containsPattern(pattern);
        return Pattern.compile(pattern)
                .matcher(said)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
    }

    /** Returns the command that moves a server into its unit. */
    static String handOver(String said) {
        return printed(said, "sudo -u postgres \\S*pg_ctl stop .*");
    }

    /** Returns the commands that order the units. */
    static String dropIns(String said) {
        return printed(said, "sudo (mkdir -p|systemctl daemon-reload).*");
    }
}
