package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.config.declaration.RehearsalSettings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads {@code cluster.<name>.rehearse}. */
record RehearsalValues(GivenValues values, Faults faults) {
    RehearsalRules of(String cluster) {
        List<String> repositories =
                List.copyOf(below(RehearsalSettings.REPOSITORY, cluster).values());
        String group = "cluster." + cluster + ".rehearse.repositories";
        repositories.stream()
                .filter(name -> !values.repositories().contains(name))
                .forEach(name -> faults.add(values.originOf(group), group + ": there is no repository." + name));
        return new RehearsalRules(
                values.orNull(RehearsalSettings.DIRECTORY, cluster),
                values.orNull(RehearsalSettings.PROGRAMS, cluster),
                values.orNull(RehearsalSettings.ROLE, cluster),
                List.copyOf(below(RehearsalSettings.SERVER_SETTING, cluster).values()),
                values.required(RehearsalSettings.AMCHECK, cluster),
                below(RehearsalSettings.CHECK, cluster),
                values.required(RehearsalSettings.MAX_TIME, cluster),
                repositories);
    }

    /** Returns the values of a list or a map by the last parts of their keys, in the order in which they are written. */
    private Map<String, String> below(Setting<String> setting, String cluster) {
        String group = setting.key(cluster, "");
        Map<String, String> found = new LinkedHashMap<>();
        for (String key : values.keys()) {
            if (key.startsWith(group)) {
                String name = key.substring(group.length());
                values.value(setting, cluster, name).ifPresent(value -> found.put(name, value));
            }
        }
        return found;
    }
}
