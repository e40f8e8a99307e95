package io.tidemark.pipeline.restore.saved;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A repository that the saved settings name.
 *
 * @param settings by their whole keys
 */
public record SavedRepository(String name, Map<String, String> settings) {

    /** Returns those that a configuration has neither by their name nor by their place. */
    public static List<SavedRepository> missingIn(
            EffectiveConfiguration configuration, SavedSettings saved, String cluster) {
        Map<String, String> given = new HashMap<>();
        configuration.lines().stream()
                .filter(line -> line.origin().isGiven())
                .forEach(line -> given.put(line.key(), line.value()));
        Map<String, SavedRepository> missing = new LinkedHashMap<>();
        new OfferedSettings(saved, cluster, given).sensitive().forEach((key, value) -> {
            if (key.startsWith("repository.")
                    && !OfferedSettings.hasAnyOf(given.keySet(), OfferedSettings.partOf(key))) {
                missing.computeIfAbsent(
                                Setting.split(key).get(1), name -> new SavedRepository(name, new LinkedHashMap<>()))
                        .settings
                        .put(key, value);
            }
        });
        return List.copyOf(missing.values());
    }

    public boolean isRequired() {
        return settings.entrySet().stream()
                .noneMatch(one -> one.getKey().equals("repository." + name + ".required")
                        && OfferedSettings.parsed(one.getKey(), one.getValue()).equals(false));
    }

    /** Returns all settings, because the user also confirms which credentials are sent there. */
    public String described() {
        return settings.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Returns the values for {@code --set}. Secrets that were lost with the old host are left out, so that those of the environment are used. */
    public List<String> usableHere(Map<String, String> environment) {
        return settings.entrySet().stream()
                .filter(one -> {
                    Object value = OfferedSettings.parsed(one.getKey(), one.getValue());
                    return value instanceof SecretReference.OfFile file
                            ? Files.exists(file.path())
                            : !(value instanceof SecretReference.OfEnvironment variable)
                                    || environment.containsKey(variable.name());
                })
                .map(one -> one.getKey() + "=" + one.getValue())
                .toList();
    }
}
