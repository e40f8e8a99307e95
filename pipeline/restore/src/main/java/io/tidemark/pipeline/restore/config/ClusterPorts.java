package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Knows the ports of the clusters on this host, also of those that are stopped. The methods block. */
public record ClusterPorts(Configuration configuration) {
    private static final int USUAL = 5432;

    /** Returns the port that a cluster's {@code connection} names. */
    public static Optional<Integer> ofConnection(ClusterSettings cluster) {
        return DebianClusters.port(
                Conninfo.words(Objects.toString(cluster.connection(), "")).getOrDefault("port", ""));
    }

    /** Fails if the {@code connection} of a cluster leads to the port of another one. */
    public void requireFree(ClusterSettings cluster) {
        if (cluster.connection() != null) {
            requireFree(cluster, ofConnection(cluster).orElse(USUAL));
        }
    }

    public void requireFree(ClusterSettings cluster, int port) {
        configuration.clusters().values().stream()
                .filter(other ->
                        !other.name().equals(cluster.name()) && of(other).contains(port))
                .map(other -> "cluster " + other.name())
                .findFirst()
                .or(() -> DebianClusters.ofThisHost()
                        .otherWith(port, requireNonNull(cluster.dataDirectory()))
                        .map(other -> "Debian's cluster " + DebianClusters.nameOf(other, "/")))
                .ifPresent(other -> {
                    throw new RefusedForSafety(
                            "cluster " + cluster.name() + " would get port " + port + ", which belongs to " + other
                                    + " on this host. Its applications would then work on a copy",
                            "give " + cluster.name() + " a port of its own, in cluster." + cluster.name()
                                    + ".connection or with --port");
                });
    }

    private static Set<Integer> of(ClusterSettings cluster) {
        Path data = cluster.dataDirectory();
        if (data == null || Files.notExists(data)) {
            return Set.of();
        }
        Set<Integer> ports = new HashSet<>();
        ofConnection(cluster).ifPresent(ports::add);
        try {
            DebianClusters.port(ServerConfiguration.ofLastStart(data).getOrDefault("port", ""))
                    .ifPresent(ports::add);
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "cannot read the port of cluster " + cluster.name() + " in '" + data + "': " + SystemWords.of(e),
                    e);
        }
        return ports.isEmpty() ? Set.of(USUAL) : ports;
    }
}
