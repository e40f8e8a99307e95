package io.tidemark.pipeline.engine.console;

import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.hint.ClusterHints;
import java.nio.file.Path;
import java.util.List;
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

    /** Returns what the commands in messages about a cluster need, so that they act on that cluster. */
    public ClusterHints hints(Configuration configuration, String about, Path workingDirectory) {
        int clusters = configuration.clusters().size();
        // Only the command of the recovery sheet uses /dev/null. The next command reads a real file.
        boolean isOfSheet = "/dev/null".equals(config) && clusters <= 1;
        return ClusterHints.of(config == null || isOfSheet ? null : workingDirectory.resolve(config), about, clusters);
    }

    /** How much is printed on standard error besides errors. */
    public enum Verbosity {
        NORMAL,
        QUIET
    }
}
