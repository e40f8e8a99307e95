package io.tidemark.pipeline.plugin.sidecar;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What the daemon knows about the protection of its cluster, for the Cluster's status and the operator's metrics.
 *
 * @param windows by the names of the repositories that have a backup
 * @param findings those that need a person, the worst first
 */
record Protection(Map<String, RecoveryWindow> windows, List<Finding> findings) {
    /** Empty until the daemon has tried to read a repository. Never blocks. */
    static Optional<Protection> of(Instance instance) {
        String name = instance.environment().get("TIDEMARK_DEFAULT_CLUSTER");
        return instance.daemon()
                .standing()
                .flatMap(all -> all.clusters().stream()
                        .filter(cluster -> name == null || cluster.name().equals(name))
                        .filter(cluster -> cluster.repositories().stream()
                                .anyMatch(one -> one.surveyed() != null || one.problem() != null))
                        .findFirst()
                        .map(cluster -> of(all, cluster)));
    }

    private static Protection of(Standing all, Standing.Cluster cluster) {
        Map<String, RecoveryWindow> windows = new LinkedHashMap<>();
        for (Standing.Repository repository : cluster.repositories()) {
            RecoveryWindow window = repository.span();
            if (window != null && window.until() != null) {
                windows.put(repository.name(), window);
            }
        }
        return new Protection(
                windows,
                all.findings(cluster).stream()
                        .filter(Finding::needsAPerson)
                        .sorted(Comparator.comparing(Finding::verdict).reversed())
                        .toList());
    }

    /** Returns the window that reaches furthest. */
    Optional<RecoveryWindow> best() {
        return windows.values().stream().max(Comparator.comparing(window -> Objects.requireNonNull(window.until())));
    }
}
