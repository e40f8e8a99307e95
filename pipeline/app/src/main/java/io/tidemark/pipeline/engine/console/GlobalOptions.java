package io.tidemark.pipeline.engine.console;

import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.failure.ClusterHints;
import io.tidemark.pipeline.host.ShellWord;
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
        ClusterHints hints = ClusterHints.of(about, configuration.clusters().size());
        return config == null || hints.options().isEmpty()
                ? hints
                : new ClusterHints(
                        "--config " + ShellWord.of(workingDirectory.resolve(config)) + " " + hints.options());
    }

    /** How much is printed on standard error besides errors. */
    public enum Verbosity {
        NORMAL,
        QUIET
    }
}
