package io.tidemark.pipeline.cli.console;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.hint.ClusterHints;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options that every command has.
 *
 * @param config {@code --config}; null for {@code TIDEMARK_CONFIG} or the default file
 * @param set {@code --set} in order, each {@code key=value}
 * @param cluster {@code --cluster}
 * @param verbosity {@code --quiet}
 */
public record GlobalOptions(
        @Nullable String config, List<String> set, @Nullable String cluster, Verbosity verbosity) {
    public GlobalOptions {
        set = List.copyOf(set);
    }

    /** Returns the file of {@code --config}; null without that option. */
    public @Nullable Path file(Path workingDirectory) {
        return config == null ? null : workingDirectory.resolve(config);
    }

    /**
     * Returns what the commands in messages need, so that they act on the same cluster as this one.
     *
     * @param configuration null if it was not read
     */
    public ClusterHints hints(@Nullable Configuration configuration, Path workingDirectory) {
        Set<String> clusters = new HashSet<>(
                configuration == null ? Set.of() : configuration.clusters().keySet());
        String name = cluster == null && configuration != null ? configuration.defaultCluster() : cluster;
        if (name == null) {
            return ClusterHints.of(file(workingDirectory), "", 1);
        }
        // setup names a cluster that is not configured yet.
        clusters.add(name);
        return ClusterHints.of(
                file(workingDirectory), name, configuration == null ? Integer.MAX_VALUE : clusters.size());
    }

    /** How much is printed on standard error besides errors. */
    public enum Verbosity {
        NORMAL,
        QUIET
    }
}
