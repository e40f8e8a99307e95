package io.tidemark.pipeline.base.config.declaration;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes the text of a setting apart. Every command does that at its start, so this class loads no regular expressions. */
public final class SettingText {
    private SettingText() {}

    /** Does the same as {@code String.split}, and keeps empty parts. */
    public static List<String> split(String text, char border) {
        List<String> parts = new ArrayList<>(4);
        int start = 0;
        for (int end = text.indexOf(border); end >= 0; end = text.indexOf(border, start)) {
            parts.add(text.substring(start, end));
            start = end + 1;
        }
        parts.add(text.substring(start));
        return parts;
    }

    /** Reads a text of ASCII digits only. It accepts at most 18 digits, so that products stay small. */
    public static Optional<BigInteger> digits(String text) {
        if (text.isEmpty() || text.length() > 18) {
            return Optional.empty();
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return Optional.empty();
            }
        }
        return Optional.of(new BigInteger(text));
    }
}
