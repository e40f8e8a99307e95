package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The list of all settings. Each one is declared once, in the record of its group, and reading, checking, {@code config show}, docs/reference/configuration.md and
 * the template all use this list.
 */
public final class Settings {
    public static final List<Setting<?>> ALL = Configuration.ALL;

    /** The parts of each setting's pattern, in the order of {@link #ALL}. A large configuration asks for them millions of times. */
    private static final List<List<String>> PATTERNS =
            ALL.stream().map(setting -> Setting.split(setting.pattern())).toList();

    private Settings() {}

    public static Optional<Setting<?>> of(List<String> key) {
        for (int i = 0; i < PATTERNS.size(); i++) {
            if (Setting.fits(PATTERNS.get(i), key)) {
                return Optional.of(ALL.get(i));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the key names a list of values, such as {@code keys.provider.<name>.kmip.hosts}. */
    public static boolean isListOfValues(String key) {
        List<String> parts = Setting.split(key);
        for (List<String> pattern : PATTERNS) {
            if (pattern.size() == parts.size() + 1
                    && pattern.get(parts.size()).equals("#")
                    && Setting.fits(pattern.subList(0, parts.size()), parts)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the key is the beginning of longer keys. */
    public static boolean isGroup(List<String> key) {
        return !below(key).isEmpty();
    }

    /**
     * Returns the parts that may follow a key, in order. {@code <name>} stands for a name that the user chooses, {@code 0} for
     * the number of a list item.
     */
    public static List<String> below(List<String> key) {
        List<String> next = new ArrayList<>();
        for (List<String> pattern : PATTERNS) {
            if (pattern.size() > key.size() && Setting.fits(pattern.subList(0, key.size()), key)) {
                String part = pattern.get(key.size());
                String shown = part.equals("*") ? "<name>" : part.equals("#") ? "0" : part;
                if (!next.contains(shown)) {
                    next.add(shown);
                }
            }
        }
        return next;
    }
}
