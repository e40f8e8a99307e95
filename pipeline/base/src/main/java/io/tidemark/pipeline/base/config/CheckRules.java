package io.tidemark.pipeline.base.config;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * By what a cluster is judged: {@code cluster.<name>.check} and {@code cluster.<name>.objectives}.
 *
 * @param silenced the names of {@link Advice} and of {@link Concern}s
 * @param maxKeyAge how long pg_tde may use one principal key; null for no limit
 * @param rpo null if none is stated, as is {@code rto}
 */
public record CheckRules(
        Set<String> silenced,
        @Nullable Duration maxKeyAge,
        @Nullable Duration rpo,
        @Nullable Duration rto) {
    /** The defaults. */
    public static final CheckRules STANDARD = new CheckRules(Set.of(), null, null, null);

    public CheckRules {
        silenced = Set.copyOf(silenced);
    }
}
