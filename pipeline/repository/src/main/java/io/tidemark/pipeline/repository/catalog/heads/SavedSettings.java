package io.tidemark.pipeline.repository.catalog.heads;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tidemark's own settings for a cluster, as a backup has saved them. They are in the manifest's metadata, where older readers ignore
 * them. Any node of the cluster can forge them, so a reader checks each value as if a stranger had typed it.
 *
 * @param values by their keys, in the order of the configuration
 * @param withheld the keys of settings that were not saved, because they may have had a secret or were too long
 * @param recoveryKeys the public recovery keys among the recipients
 */
public record SavedSettings(Map<String, String> values, List<String> withheld, List<RecoveryPublicKey> recoveryKeys) {
    public static final SavedSettings NONE = new SavedSettings(Map.of(), List.of(), List.of());

    private static final String FACT = "settings";

    /** The root, the repositories, the keys, and the settings that refer to one of them by its name. */
    private static final Predicate<String> OF_THE_PLACE = Pattern.compile(
                    "(repository|keys\\.(provider|recipients))\\..*|cluster\\.[^.]+\\.(root|(tde\\.providers|rehearse\\.repositories)\\..*)")
            .asMatchPredicate();

    public SavedSettings {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
        withheld = List.copyOf(withheld);
        recoveryKeys = List.copyOf(recoveryKeys);
    }

    /**
     * Returns the settings in a manifest's metadata; empty if it has none.
     *
     * @throws IntegrityFailed if they do not have the form that {@link #into} writes
     */
    public static Optional<SavedSettings> of(Facts facts) {
        try {
            JsonFields all = JsonFields.parse("metadata", StandardCharsets.UTF_8.encode(facts.toJson()));
            if (!all.has(FACT)) {
                return Optional.empty();
            }
            JsonFields saved = all.object(FACT);
            JsonFields fields = saved.object("values");
            Map<String, String> values = new LinkedHashMap<>();
            fields.json().keySet().forEach(key -> values.put(key, fields.text(key)));
            return Optional.of(new SavedSettings(
                    values,
                    saved.texts("withheld", key -> key),
                    saved.texts("recoveryKeys", RecoveryPublicKey::parsePem)));
        } catch (IllegalArgumentException | MalformedKey refused) {
            throw new IntegrityFailed("the saved settings cannot be read: " + refused.getMessage(), refused);
        }
    }

    /** Returns these settings with the root, the repositories and the keys of others. */
    public SavedSettings movedTo(SavedSettings others) {
        Map<String, String> moved = new LinkedHashMap<>(values);
        moved.keySet().removeIf(OF_THE_PLACE);
        others.values.forEach((key, value) -> {
            if (OF_THE_PLACE.test(key)) {
                moved.put(key, value);
            }
        });
        return new SavedSettings(
                moved,
                Stream.concat(
                                withheld.stream().filter(OF_THE_PLACE.negate()),
                                others.withheld.stream().filter(OF_THE_PLACE))
                        .toList(),
                others.recoveryKeys);
    }

    public SavedSettings with(String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(values);
        more.put(key, value);
        return new SavedSettings(more, withheld, recoveryKeys);
    }

    public Facts into(Facts facts) {
        if (values.isEmpty()) {
            return facts;
        }
        JsonObject byKey = new JsonObject();
        values.forEach(byKey::addProperty);
        JsonArray names = new JsonArray();
        withheld.forEach(names::add);
        JsonArray keys = new JsonArray();
        recoveryKeys.forEach(key -> keys.add(key.toPem()));
        JsonObject saved = new JsonObject();
        saved.add("values", byKey);
        saved.add("withheld", names);
        saved.add("recoveryKeys", keys);
        return facts.with(FACT, saved);
    }
}
