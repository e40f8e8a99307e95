package io.tidemark.pipeline.engine;

import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.NodeName;
import io.tidemark.pipeline.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names the data directories of this host. */
final class LocalNode {
    private LocalNode() {}

    /** Returns the name of the node to which a data directory belongs: the configured name, or one made of host name and real path. */
    static String of(ClusterSettings cluster, Path dataDirectory) {
        if (cluster.node() != null) {
            return cluster.node();
        }
        try {
            String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
            return NodeName.of(host, dataDirectory.toRealPath());
        } catch (IOException e) {
            throw new UsageError("the node's default name needs the data directory " + dataDirectory + ": " + e, e);
        }
    }
}
