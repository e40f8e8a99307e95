package io.tidemark.pipeline.catalog.names;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses and writes names as SQL spells them: {@code shop.orders}, {@code "Odd Name"}, {@code crm.public."Orders"}. */
final class SqlIdentifiers {
    /** Names that need no quotes. SQL keywords match too, although SQL requires quotes for them. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{Ll}_][\\p{Ll}\\p{Nd}_$]*");

    private SqlIdentifiers() {}

    /**
     * Returns the parts in their order.
     *
     * @throws IllegalArgumentException naming the reason
     */
    static List<String> parse(String text) {
        List<String> parts = new ArrayList<>();
        int at = 0;
        while (true) {
            at = spaces(text, at);
            StringBuilder part = new StringBuilder();
            at = at < text.length() && text.charAt(at) == '"' ? quoted(text, at + 1, part) : plain(text, at, part);
            if (part.length() == 0) {
                throw new IllegalArgumentException("'" + text + "' is not a name: a part of it is empty");
            }
            parts.add(part.toString());
            at = spaces(text, at);
            if (at == text.length()) {
                return parts;
            }
            if (text.charAt(at) != '.') {
                throw new IllegalArgumentException("'" + text + "' is not a name: '" + text.charAt(at) + "' after "
                        + quote(part.toString()) + "; put a name with such characters in double quotes");
            }
            at++;
        }
    }

    private static int quoted(String text, int from, StringBuilder part) {
        int at = from;
        while (at < text.length()) {
            if (text.charAt(at) == '"') {
                if (at + 1 == text.length() || text.charAt(at + 1) != '"') {
                    return at + 1;
                }
                at++;
            }
            part.append(text.charAt(at));
            at++;
        }
        throw new IllegalArgumentException("'" + text + "' is not a name: a double quote is not closed");
    }

    private static int plain(String text, int from, StringBuilder part) {
        int at = from;
        while (at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at)) || "_$".indexOf(text.charAt(at)) >= 0)) {
            at++;
        }
        part.append(text.substring(from, at).toLowerCase(Locale.ROOT));
        return at;
    }

    private static int spaces(String text, int from) {
        int at = from;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    static String quote(String name) {
        return PLAIN.matcher(name).matches() ? name : '"' + name.replace("\"", "\"\"") + '"';
    }
}
