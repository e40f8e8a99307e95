package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.StrayCharacter;
import java.util.Optional;

/**
 * Explains to the user why a file is not valid YAML. The parser stops where it cannot go on, which is often one line after the
 * mistake.
 *
 * @param line from 1
 * @param what never quotes the file, because the file may contain secrets
 */
record YamlProblem(int line, String what) {
    private static final String MISPLACED = "mapping values are not allowed here";

    /**
     * @param text the whole file
     * @param line where the parser stopped
     * @param said the parser's message
     */
    static YamlProblem of(String text, int line, String said) {
        String[] lines = text.split("\n", line + 1);
        int last = Math.min(line, lines.length);
        for (int i = last - 1; i >= 0; i--) {
            Optional<String> stray = StrayCharacter.in(ForeignEncoding.withoutComment(lines[i]));
            if (stray.isPresent()) {
                return new YamlProblem(i + 1, copied(stray.get()));
            }
        }
        if (said.contains("TAB")) {
            return new YamlProblem(line, "is not valid YAML: a tab indents the line: use spaces");
        }
        if (!said.equals(MISPLACED)) {
            return new YamlProblem(line, "is not valid YAML: " + said);
        }
        for (int i = last - 1; i >= 0; i--) {
            String content = ForeignEncoding.withoutComment(lines[i]).strip();
            if (isGlued(content)) {
                return new YamlProblem(i + 1, "is not valid YAML: a space is missing after the colon of a key");
            }
            if (i < last - 1 && !content.isEmpty()) {
                break;
            }
        }
        return new YamlProblem(
                line,
                "is not valid YAML: the line is indented more than the one before it, or that one lacks its quotes");
    }

    /** Describes a character, copied from a web page, that stands where YAML needs a blank, a quote or a hyphen. */
    static String copied(String stray) {
        return "has " + stray + ", as is common in text copied from a web page: retype the spaces and quotes";
    }

    /** Returns whether a blank is missing after the colon, as in {@code node:a}. YAML reads this as one word. */
    static boolean isGlued(String content) {
        int colon = content.indexOf(':');
        boolean word = colon > 0 && colon + 1 < content.length() && content.charAt(colon + 1) != ' ';
        return word
                && content.substring(0, colon)
                        .chars()
                        .allMatch(c -> c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-');
    }
}
