package io.tidemark.pipeline.base.config.declaration;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The values that the user has written, as a group of settings reads them. Each was already checked by its type. {@code names} take the
 * place of {@code *} and {@code #} in a setting's key.
 */
public interface SettingValues {
    /** The most items of a list that {@link #numbered} reads. */
    int MOST_NUMBERED = 16;

    /** Returns the value in force, and notes it for {@code config show}. Empty if none is given and the setting has no default. */
    <T> Optional<T> value(Setting<T> setting, String... names);

    /** Reports a fault at the place where the key, or anything below it, is mentioned first. The reading goes on. */
    void fault(String key, String message);

    /** Returns whether the configuration mentions the key or anything below it. */
    boolean isGiven(String group);

    /** Returns whether the value itself was wrong. This has then been reported already. */
    boolean isFaulty(String key);

    Set<String> keys();

    /** Returns the keys that begin like this, in the order in which they are written. */
    List<String> keysFrom(String beginning);

    SortedSet<String> clusters();

    SortedSet<String> repositories();

    SortedSet<String> providers();

    /** Returns how many items {@code keys.recipients} has. */
    int recipients();

    /** Returns the value of a setting that has a default. */
    default <T> T required(Setting<T> setting, String... names) {
        return value(setting, names)
                .orElseThrow(() -> new IllegalStateException(setting.pattern() + " has a default that it refuses"));
    }

    default <T> @Nullable T orNull(Setting<T> setting, String... names) {
        return value(setting, names).orElse(null);
    }

    /** Returns a value that the group must have, or reports that it is missing. */
    default <T> @Nullable T needed(Setting<T> setting, String group, String... names) {
        T value = orNull(setting, names);
        if (value == null) {
            missing(setting.key(names), group);
        }
        return value;
    }

    default void missing(String key, String group) {
        if (!isFaulty(key)) {
            fault(group, key + " is missing");
        }
    }

    /** Returns the values of a map by the last parts of their keys, in the order in which they are written. */
    default <T> Map<String, T> below(Setting<T> setting, String... names) {
        String group = setting.key(with(names, ""));
        Map<String, T> found = new LinkedHashMap<>();
        for (String key : keysFrom(group)) {
            String name = key.substring(group.length());
            value(setting, with(names, name)).ifPresent(value -> found.put(name, value));
        }
        return found;
    }

    /** Returns the values of a list, in the order in which they are written. */
    default <T> List<T> listed(Setting<T> setting, String... names) {
        return List.copyOf(below(setting, names).values());
    }

    /** Returns the values of a short list, in the order of their numbers. */
    default <T> List<T> numbered(Setting<T> setting, String... names) {
        List<T> list = new ArrayList<>();
        for (int i = 0; i < MOST_NUMBERED; i++) {
            value(setting, with(names, Integer.toString(i))).ifPresent(list::add);
        }
        String tooMany = setting.key(with(names, Integer.toString(MOST_NUMBERED)));
        if (isGiven(tooMany)) {
            fault(tooMany, tooMany + ": more than " + MOST_NUMBERED + " items");
        }
        return list;
    }

    private static String[] with(String[] names, String last) {
        String[] all = Arrays.copyOf(names, names.length + 1);
        all[names.length] = last;
        return all;
    }
}
