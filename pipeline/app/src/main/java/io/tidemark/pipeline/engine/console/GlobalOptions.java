package io.tidemark.pipeline.engine.console;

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

    /** How much is printed on standard error besides errors. */
    public enum Verbosity {
        NORMAL,
        QUIET
    }
}
