package io.tidemark.pipeline.inspect.timeline;

import io.tidemark.pipeline.failure.ClusterHints;
import org.jspecify.annotations.Nullable;

/**
 * The recovery map of one repository, or the reason why there is none.
 *
 * @param cluster the cluster's name in the configuration
 * @param repository the repository's name in the configuration
 * @param command the beginning of commands for this cluster, as {@code tidemark --cluster shop}
 * @param map null if the repository could not be read, or has not been read yet
 * @param problem why the last reading failed; null if it succeeded. If there is also a map, it comes from an earlier reading.
 */
public record RepositoryMap(
        String cluster,
        String repository,
        String command,
        @Nullable RecoveryMap map,
        @Nullable String problem) {
    /** Returns hints that give the commands in messages the options of {@link #command}, if those name the cluster. */
    public ClusterHints hints() {
        return command.endsWith(" --cluster " + cluster)
                ? new ClusterHints(command.substring(command.indexOf(' ') + 1))
                : ClusterHints.NONE;
    }
}
