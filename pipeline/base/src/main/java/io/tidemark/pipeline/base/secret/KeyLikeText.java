package io.tidemark.pipeline.base.secret;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Keeps keys out of messages that repeat what a user has written, since a user may write a key by mistake where a name or a
 * path belongs. This is a guess by looks: a key is a long row of hex digits, or letters of both cases mixed with digits, as in
 * base64. Names that people choose do not look so.
 */
public final class KeyLikeText {
    /** The form of the fingerprint of a public key of SSH. It looks like a key, but is no secret. */
    public static final String FINGERPRINT = "SHA256:[A-Za-z0-9+/]{43}";

    private static final String HIDDEN = "…";
    /** A key of 16 bytes in hex. */
    private static final int LEAST_HEX = 32;

    private static final int LEAST_MIXED = 16;
    /**
     * A word is taken for a key if at least one character in four is of another kind than the one before (kinds: small letter,
     * capital letter, digit, sign). In random text more than half of them are, in names hardly any.
     */
    private static final int CHARACTERS_TO_A_CHANGE = 4;

    private KeyLikeText() {}

    /** Returns the text with each word that looks like a key replaced by "…". */
    public static String hidden(String text) {
        StringBuilder clean = new StringBuilder();
        int start = 0;
        for (int end = 0; end <= text.length(); end++) {
            if (end == text.length() || !isOfKey(text.charAt(end)) && text.charAt(end) != '/') {
                String word = text.substring(start, end);
                clean.append(is(word) ? HIDDEN : word);
                if (end < text.length()) {
                    clean.append(text.charAt(end));
                }
                start = end + 1;
            }
        }
        return clean.toString();
    }

    /**
     * Returns a path as it may be shown. An existing path is shown as it is. Of any other path, the part that does not exist is
     * left out if it looks like a key.
     */
    public static String shown(Path path) {
        Path there = path;
        while (there != null && !Files.exists(there)) {
            there = there.getParent();
        }
        Path rest = there == null ? path : there.relativize(path);
        return is(rest.toString()) ? (there == null ? "" : there.resolve(HIDDEN).toString()) : path.toString();
    }

    /**
     * Returns the value of a setting as it may be shown. Hex digits alone stay, because they may be a cluster's root or a
     * digest; only in a path that does not exist they are left out.
     */
    public static String shownValue(String value) {
        int start = value.startsWith("file:") ? "file:".length() : 0;
        try {
            return value.startsWith("/", start)
                    ? value.substring(0, start) + shown(Path.of(value.substring(start)))
                    : isHex(value) || value.startsWith("SHA256:") && value.matches(FINGERPRINT) ? value : hidden(value);
        } catch (InvalidPathException noPath) {
            return hidden(value);
        }
    }

    /**
     * Returns whether the word, or any part of it between slashes, looks like a key. The whole word is looked at too because
     * base64 contains slashes.
     */
    private static boolean is(String word) {
        for (String part : word.split("/", -1)) {
            if (isHex(part) || isMixed(part)) {
                return true;
            }
        }
        boolean signs = word.indexOf('+') >= 0 || word.endsWith("=");
        return signs && word.length() >= LEAST_HEX && changes(word) * CHARACTERS_TO_A_CHANGE >= word.length();
    }

    private static boolean isHex(String part) {
        for (int i = 0; i < part.length(); i++) {
            if (Character.digit(part.charAt(i), 16) < 0) {
                return false;
            }
        }
        return part.length() >= LEAST_HEX;
    }

    private static boolean isMixed(String part) {
        int kinds = 0;
        for (int i = 0; i < part.length(); i++) {
            kinds |= kind(part.charAt(i));
        }
        return part.length() >= LEAST_MIXED
                && (kinds & 7) == 7
                && changes(part) * CHARACTERS_TO_A_CHANGE >= part.length();
    }

    private static int changes(String part) {
        int changes = 0;
        for (int i = 1; i < part.length(); i++) {
            changes += kind(part.charAt(i)) == kind(part.charAt(i - 1)) ? 0 : 1;
        }
        return changes;
    }

    private static int kind(char one) {
        if (one >= 'a' && one <= 'z') {
            return 1;
        }
        return one >= 'A' && one <= 'Z' ? 2 : one >= '0' && one <= '9' ? 4 : 8;
    }

    private static boolean isOfKey(char one) {
        return kind(one) != 8 || one == '+' || one == '=' || one == '_';
    }
}
