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

    /** Returns whether the character is invisible, or looks like a blank, a quote, a hyphen or a colon. */
    public static boolean is(char c) {
        return c >= 0x2000 && c <= 0x2014
                || c >= 0x2018 && c <= 0x201f
                || "\u00a0\u00ab\u00ad\u00bb\u202f\u205f\u2060\u2212\u3000\ufeff\uff1a".indexOf(c) >= 0;
    }

    private static String described(char c) {
        String name = c == 0xfeff ? "byte order mark" : Character.getName(c).toLowerCase(Locale.ROOT);
        return String.format(Locale.ROOT, "%s %s (U+%04X)", name.matches("[ei].*") ? "an" : "a", name, (int) c);
    }
}
