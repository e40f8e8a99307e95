package io.tidemark.pipeline.search.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Set;

/** Writes HTML that is also valid XML. Escapes all text and all values of attributes. */
public final class Markup {
    /** These elements have no end tag in HTML. */
    private static final Set<String> VOID = Set.of("br", "link", "meta");

    private final StringBuilder out = new StringBuilder(1 << 14);
    private final Deque<String> open = new ArrayDeque<>();

    /** @param attributes names and values in turn */
    public Markup open(String name, Object... attributes) {
        begin(name, attributes);
        out.append('>');
        open.push(name);
        return this;
    }

    public Markup close() {
        out.append("</").append(open.pop()).append('>');
        return this;
    }

    public Markup text(Object text) {
        escape(String.valueOf(text));
        return this;
    }

    /** Writes an element that contains only text. */
    public Markup element(String name, Object text, Object... attributes) {
        return open(name, attributes).text(text).close();
    }

    /** Writes an element without content. */
    public Markup empty(String name, Object... attributes) {
        begin(name, attributes);
        out.append(VOID.contains(name) || open.contains("svg") ? "/>" : "></" + name + ">");
        return this;
    }

    /** Writes the page's own style or script without escaping it. */
    Markup own(String name, String content) {
        if (content.matches("(?s).*[<&].*")) {
            throw new IllegalArgumentException("a " + name + " that is not XML");
        }
        out.append('<')
                .append(name)
                .append('>')
                .append(content)
                .append("</")
                .append(name)
                .append('>');
        return this;
    }

    private void begin(String name, Object... attributes) {
        out.append('<').append(name);
        for (int i = 0; i < attributes.length; i += 2) {
            out.append(' ').append(attributes[i]).append("=\"");
            Object value = attributes[i + 1];
            escape(value instanceof Double number ? number(number) : String.valueOf(value));
            out.append('"');
        }
    }

    /** Writes a length with one decimal, which is exact enough for pixels. */
    static String number(double value) {
        String text = String.format(Locale.ROOT, "%.1f", value);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    private void escape(String text) {
        visible(text).codePoints().forEach(c -> {
            switch (c) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&#39;");
                default -> out.appendCodePoint(c);
            }
        });
    }

    /** Returns the text with a code in place of each invisible character, as it will appear on the page. */
    static String visible(String text) {
        if (text.codePoints().allMatch(Markup::isShown)) {
            return text;
        }
        StringBuilder shown = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (isShown(c)) {
                shown.appendCodePoint(c);
            } else {
                shown.append(String.format(Locale.ROOT, "\\u%04x", c));
            }
        });
        return shown.toString();
    }

    /**
     * Returns whether the character may appear as it is. XML allows no control characters. Characters that change the direction
     * of writing could make one name look like another.
     */
    private static boolean isShown(int c) {
        boolean turns = c == 0x200e || c == 0x200f || c >= 0x202a && c <= 0x202e || c >= 0x2066 && c <= 0x2069;
        boolean unseen = c < ' ' && c != '\n' || c >= 0x7f && c <= 0x9f || c == 0x2028 || c == 0x2029 || c == 0xfeff;
        boolean none = c >= 0xd800 && c <= 0xdfff || (c & 0xfffe) == 0xfffe;
        return !turns && !unseen && !none;
    }

    @Override
    public String toString() {
        if (!open.isEmpty()) {
            throw new IllegalStateException("still open: " + open);
        }
        return out.toString();
    }
}
