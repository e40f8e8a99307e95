package io.tidemark.pipeline.base.config.declaration;

/**
 * The rules for names of clusters, repositories, providers and nodes. Such a name works in every file system and as part of an
 * environment variable.
 */
public final class Names {
    private static final int MOST = 63;

    private Names() {}

    /** Returns whether the text matches {@code [a-z][a-z0-9-]{0,62}}. */
    public static boolean isName(String text) {
        return isNode(text) && text.charAt(0) >= 'a' && text.charAt(0) <= 'z';
    }

    /** Returns whether the text matches {@code [a-z0-9-]{1,63}}. */
    public static boolean isNode(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!(c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-')) {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MOST;
    }
}
