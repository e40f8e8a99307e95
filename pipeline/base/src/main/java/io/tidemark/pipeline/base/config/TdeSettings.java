package io.tidemark.pipeline.base.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How Tidemark handles pg_tde in a cluster: {@code cluster.<name>.tde}.
 *
 * @param providers for each key provider of pg_tde, by its name there, the provider of the configuration that replaces it
 */
public record TdeSettings(State state, SortedMap<String, String> providers, InternalKeys internalKeys) {
    /** The defaults. */
    public static final TdeSettings STANDARD = new TdeSettings(State.AUTO, new TreeMap<>(), InternalKeys.KEPT);

    public enum State {
        /** Tidemark looks into the data directory to find out whether the cluster is encrypted. */
        AUTO,
        /** Tidemark ignores pg_tde and stores WAL and pages as they are on disk. */
        OFF
    }

    /** Whether a repository also stores pg_tde's internal keys, sealed, with the data that they encrypt. */
    public enum InternalKeys {
        KEPT,
        LEFT_OUT
    }

    public TdeSettings {
        providers = Collections.unmodifiableSortedMap(new TreeMap<>(providers));
    }
}
