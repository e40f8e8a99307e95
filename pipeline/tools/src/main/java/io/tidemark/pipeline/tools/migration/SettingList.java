package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Settings by name. A translation takes out those that it understands. If a name occurs twice, the later one counts. */
final class SettingList {
    private final Map<String, ToolSetting> settings = new LinkedHashMap<>();
    private final List<ToolSetting> written;

    SettingList(List<ToolSetting> written) {
        this.written = List.copyOf(written);
        for (ToolSetting one : written) {
            settings.remove(one.name());
            settings.put(one.name(), one);
        }
    }

    /** Removes and returns a setting; empty if it is missing or has no value. */
    Optional<ToolSetting> take(String name) {
        return Optional.ofNullable(settings.remove(name))
                .filter(one -> !one.value().isEmpty());
    }

    /** Removes a setting that may be repeated, and returns its values. Only the section that counts for {@link #take} gives them. */
    List<ToolSetting> takeAll(String name) {
        return take(name).stream()
                .flatMap(last -> written.stream()
                        .filter(one -> one.name().equals(name)
                                && one.section().equals(last.section())
                                && !one.value().isEmpty()))
                .toList();
    }

    /** Removes several names of the same setting, and returns the first one that has a value. */
    Optional<ToolSetting> takeFirst(String... names) {
        Optional<ToolSetting> first = Optional.empty();
        for (String name : names) {
            Optional<ToolSetting> one = take(name);
            first = first.isPresent() ? first : one;
        }
        return first;
    }

    /** Returns whether the list was made with this setting. */
    boolean had(ToolSetting setting) {
        return written.contains(setting);
    }

    /** Returns the settings that were not taken. */
    List<ToolSetting> rest() {
        return new ArrayList<>(settings.values());
    }
}
