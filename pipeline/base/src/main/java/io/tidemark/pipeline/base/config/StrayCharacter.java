package io.tidemark.pipeline.base.config;

import java.util.Locale;
import java.util.Optional;

/**
 * Finds characters that word processors, web pages and editors put in the place of a plain blank, quote or hyphen. People do
 * not see the difference, but programs do. Therefore an error names such a character.
 */
public final class StrayCharacter {
    private StrayCharacter() {}

    /** Returns a description of the first such character in the text, for example {@code a no-break space (U+00A0)}. */
    public static Optional<String> in(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (is(text.charAt(i))) {
                return Optional.of(described(text.charAt(i)));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the character looks like one of ASCII, or is invisible. */
    public static boolean is(char c) {
        return c > 0x7f && !name(c).isEmpty();
    }

    /** Returns the character's name in words and its Unicode number. */
    public static String described(char c) {
        return name(c) + " (U+" + String.format(Locale.ROOT, "%04X", (int) c) + ")";
    }

    private static String name(char c) {
        return switch (c) {
            case '\u00a0', '\u202f', '\u2007' -> "a no-break space";
            case '\u00ad' -> "an invisible hyphen";
            case '\u200b', '\u200c', '\u200d', '\u200e', '\u200f', '\u2060' -> "an invisible character";
            case '\ufeff' -> "a byte order mark";
            case '\u3000' -> "a wide space";
            case '\uff1a' -> "a wide colon";
            case '\u2018', '\u2019', '\u201a', '\u201b', '\u201c', '\u201d', '\u201e', '\u201f', '\u00ab', '\u00bb' ->
                "a typographic quote";
            case '\u2010', '\u2011', '\u2012', '\u2013', '\u2014', '\u2212' -> "a typographic dash";
            default -> c >= '\u2000' && c <= '\u200a' || c == '\u205f' ? "a typographic space" : "";
        };
    }
}
