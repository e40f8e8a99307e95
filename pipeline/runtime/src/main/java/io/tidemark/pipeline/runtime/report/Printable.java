package io.tidemark.pipeline.runtime.report;

import io.tidemark.pipeline.base.failure.HintedMessage;

/**
 * Makes text from outside fit for one line of a terminal or a log. Names of files may contain line breaks and escape sequences;
 * these are shown as hexadecimal numbers.
 */
public final class Printable {
    private Printable() {}

    /** The hint on the second line of an error's message becomes its next sentence. */
    public static String of(String text) {
        return escaped(HintedMessage.inOneLine(text));
    }

    private static String escaped(String text) {
        StringBuilder result = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean harmless = c >= ' ' && c < 0x7f || c > 0x9f && c != '\u2028' && c != '\u2029' && !overrides(c);
            if (!harmless && result == null) {
                result = new StringBuilder(text.length() + 16).append(text, 0, i);
            }
            if (result != null) {
                if (harmless) {
                    result.append(c);
                } else {
                    result.append("\\u");
                    for (int shift = 12; shift >= 0; shift -= 4) {
                        result.append(Character.forDigit((c >> shift) & 15, 16));
                    }
                }
            }
        }
        return result == null ? text : result.toString();
    }

    /** Characters that change the direction of writing, and so can make one name look like another. */
    private static boolean overrides(char c) {
        return c >= '\u202a' && c <= '\u202e' || c >= '\u2066' && c <= '\u2069';
    }
}
