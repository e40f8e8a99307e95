package io.tidemark.pipeline.base.config.reading;

/**
 * Replaces tabs in YAML. YAML allows them between and after values, but the parser does not; in front of a line's content YAML
 * forbids them.
 */
public final class Tabs {
    private Tabs() {}

    /**
     * Returns the text with blanks for all tabs, except for tabs that indent a line and tabs in quotes. Each character keeps its
     * position.
     */
    public static String asBlanks(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        for (String line : text.split("(?<=\n)")) {
            int start = 0;
            while (start < line.length() && (line.charAt(start) == ' ' || line.charAt(start) == '\t')) {
                start++;
            }
            boolean empty = start == line.length() || "\r\n#".indexOf(line.charAt(start)) >= 0;
            plain.append(empty ? " ".repeat(start) : line.substring(0, start));
            char quote = 0;
            for (char c : line.substring(start).toCharArray()) {
                if (quote == 0 && (c == '"' || c == '\'')) {
                    quote = c;
                } else if (c == quote) {
                    quote = 0;
                }
                plain.append(c == '\t' && quote == 0 ? ' ' : c);
            }
        }
        return plain.toString();
    }
}
