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

    private Settings() {}

    public static Optional<Setting<?>> of(List<String> key) {
        for (Setting<?> setting : ALL) {
            if (Setting.fits(Setting.split(setting.pattern()), key)) {
                return Optional.of(setting);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the key names a list of values, such as {@code keys.provider.<name>.kmip.hosts}. */
    public static boolean isListOfValues(String key) {
        for (Setting<?> setting : ALL) {
            String pattern = setting.pattern();
            if (pattern.endsWith(".#")
                    && Setting.fits(Setting.split(pattern.substring(0, pattern.length() - 2)), Setting.split(key))) {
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
        for (Setting<?> setting : ALL) {
            List<String> pattern = Setting.split(setting.pattern());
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
