package io.tidemark.pipeline.base.config.declaration;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one setting. Reading, checking, {@code config show} and the documentation all use it.
 *
 * @param pattern the key with dots; {@code *} stands for a name that the user chooses, {@code #} for the number of a list item
 * @param byDefault the default as a user would write it; null for none
 * @param documentation the description for users, in whole sentences
 * @param example a value as a user would write it
 */
public record Setting<T>(
        String pattern,
        SettingType<T> type,
        @Nullable String byDefault,
        Disclosure disclosure,
        String documentation,
        String example) {

    /** Whether an error may repeat the value. */
    public enum Disclosure {
        OPEN,
        /** The value may be a secret: somebody may have written a key where the name of its file belongs. */
        NOT_IN_ERRORS
    }

    /** Declares a setting without a default. */
    public Setting(String pattern, SettingType<T> type, Disclosure disclosure, String documentation, String example) {
        this(pattern, type, null, disclosure, documentation, example);
    }

    /** Returns whether the key matches the pattern, part by part. */
    public static boolean fits(List<String> pattern, List<String> key) {
        if (key.size() != pattern.size()) {
            return false;
        }
        for (int i = 0; i < pattern.size(); i++) {
            if (!fits(pattern.get(i), key.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean fits(String pattern, String part) {
        return switch (pattern) {
            case "*" -> true;
            case "#" -> isNumber(part);
            default -> pattern.equals(part);
        };
    }

    private static boolean isNumber(String part) {
        if (part.isEmpty() || part.length() > 4) {
            return false;
        }
        for (int i = 0; i < part.length(); i++) {
            if (part.charAt(i) < '0' || part.charAt(i) > '9') {
                return false;
            }
        }
        return part.length() == 1 || part.charAt(0) != '0';
    }

    /** Returns the pattern's key with these names in the place of {@code *} and {@code #}. */
    public String key(String... names) {
        StringBuilder key = new StringBuilder();
        int next = 0;
        for (String part : split(pattern)) {
            boolean open = part.equals("*") || part.equals("#");
            key.append(key.isEmpty() ? "" : ".").append(open ? names[next++] : part);
        }
        return key.toString();
    }

    public static List<String> split(String key) {
        return SettingText.split(key, '.');
    }

    /** Joins lists of settings. */
    @SafeVarargs
    public static List<Setting<?>> all(List<? extends Setting<?>>... groups) {
        List<Setting<?>> all = new ArrayList<>();
        for (List<? extends Setting<?>> group : groups) {
            all.addAll(group);
        }
        return List.copyOf(all);
    }
}
