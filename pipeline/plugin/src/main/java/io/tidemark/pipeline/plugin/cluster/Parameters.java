package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parameters that a Cluster or a Backup gives to the plugin.
 *
 * @param where their place in the object, for messages
 */
public record Parameters(String where, Map<String, String> values) {
    /** Fails for a parameter that is not known, because a mistyped one would have no effect. */
    public Parameters allowing(String... known) {
        for (String name : values.keySet()) {
            if (!List.of(known).contains(name)) {
                throw new UsageError(
                        where + " has the unknown parameter '" + name + "'",
                        "these exist: " + String.join(", ", known));
            }
        }
        return this;
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Returns the items of a parameter that has commas between them. */
    public List<String> list(String name) {
        return get(name).map(value -> List.of(value.split(" *, *", -1))).orElse(List.of());
    }

    /** Returns the value of a parameter that must be one of these words. */
    public Optional<String> oneOf(String name, String... words) {
        Optional<String> value = get(name);
        if (value.isPresent() && !List.of(words).contains(value.get())) {
            throw new UsageError(
                    where + " has " + name + ": " + value.get() + ", expected " + String.join(" or ", words));
        }
        return value;
    }
}
