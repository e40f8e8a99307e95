package io.tidemark.pipeline.search.timeline;

import io.tidemark.pipeline.base.hint.ClusterHints;
import org.jspecify.annotations.Nullable;

/**
 * The recovery map of one repository, or the reason why there is none.
 *
 * @param cluster the cluster's name in the configuration
 * @param repository the repository's name in the configuration
 * @param hints what makes a command act on this cluster
 * @param map null if the repository could not be read, or has not been read yet
 * @param problem why the last reading failed; null if it succeeded. If there is also a map, it comes from an earlier reading.
 */
public record RepositoryMap(
        String cluster,
        String repository,
        ClusterHints hints,
        @Nullable RecoveryMap map,
        @Nullable String problem) {}
