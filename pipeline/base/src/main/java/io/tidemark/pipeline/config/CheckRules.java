package io.tidemark.pipeline.config;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which advice {@code check} gives for a cluster: {@code cluster.<name>.check}.
 *
 * @param maxKeyAge how long pg_tde may use one principal key; null for no limit
 */
public record CheckRules(Set<Advice> silenced, @Nullable Duration maxKeyAge) {
    /** The defaults. */
    public static final CheckRules STANDARD = new CheckRules(Set.of(), null);

    public CheckRules {
        silenced = Set.copyOf(silenced);
    }
}
