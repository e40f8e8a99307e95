package io.tidemark.pipeline.postgres;

/** Quotes names and texts for SQL statements. Pure. */
public final class SqlText {
    private SqlText() {}

    public static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns a constant on one line, which no setting changes. Dollar quotes stay readable in commands for a shell. */
    public static String constant(String text) {
        if (text.chars().noneMatch(c -> c == '$' || c < ' ')) {
            return "$$" + text + "$$";
        }
        StringBuilder escaped = new StringBuilder("E'");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ') {
                escaped.append(c < 0x10 ? "\\x0" : "\\x").append(Integer.toHexString(c));
            } else {
                escaped.append(c == '\\' || c == '\'' ? String.valueOf(c) : "").append(c);
            }
        }
        return escaped.append('\'').toString();
    }

    /** Returns a text in dollar quotes that do not occur in it. The text must not end with a dollar sign. */
    public static String dollarQuoted(String text) {
        String quote = "$$";
        for (int i = 0; text.contains(quote); i++) {
            quote = "$q" + i + "$";
        }
        return quote + text + quote;
    }

    /** Returns a text as a constant of SQL. */
    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
