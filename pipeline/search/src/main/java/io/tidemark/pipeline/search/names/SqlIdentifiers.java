package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and writes names as SQL spells them: {@code shop.orders}, {@code "Odd Name"}, {@code crm.public."Orders"}. */
final class SqlIdentifiers {
    /** Names that need no quotes. SQL keywords match too, although SQL requires quotes for them. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{Ll}_][\\p{Ll}\\p{Nd}_$]*");

    private static final Pattern UNQUOTED = Pattern.compile("[\\w$\\P{ASCII}]+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|(\\p{XDigit}{4}|\\+\\p{XDigit}{6}))");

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
            at = at < text.length() && text.charAt(at) == '"'
                    ? quoted(text, at + 1, part)
                    : text.startsWith("U&\"", at) || text.startsWith("u&\"", at)
                            ? escaped(text, at + 3, part)
                            : plain(text, at, part);
            if (part.length() == 0) {
                throw new IllegalArgumentException("'" + text + "' is not a name: a part of it is empty");
            }
            // How many characters beyond ASCII fit depends on the database's encoding.
            parts.add(part.substring(
                    0,
                    part.offsetByCodePoints(
                            0, Math.min(ServerEncoding.NAME_BYTES, part.codePointCount(0, part.length())))));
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

    /** The server takes every character beyond ASCII for a letter, and folds only those of ASCII. Source: PostgreSQL 17, scansup.c. */
    private static int plain(String text, int from, StringBuilder part) {
        Matcher name = UNQUOTED.matcher(text).region(from, text.length());
        if (!name.lookingAt()) {
            return from;
        }
        name.group().chars().forEach(one -> part.append((char) (one < 0x80 ? Character.toLowerCase(one) : one)));
        return name.end();
    }

    private static int escaped(String text, int from, StringBuilder part) {
        StringBuilder written = new StringBuilder();
        int end = quoted(text, from, written);
        part.append(ESCAPE.matcher(written)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null ? "\\" : Character.toString(Integer.parseInt(escape.group(1), 16)))));
        return end;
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
