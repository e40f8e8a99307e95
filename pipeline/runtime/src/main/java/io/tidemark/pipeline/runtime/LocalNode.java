package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.NodeName;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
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
            String host =
                    WholeFile.SMALL.utf8(Path.of("/proc/sys/kernel/hostname")).strip();
            return NodeName.of(host, realPath(dataDirectory.toAbsolutePath()));
        } catch (IOException e) {
            throw new UsageError("the node's default name needs the data directory " + dataDirectory + ": " + e, e);
        }
    }

    /** The service may start before the directory of a new node exists. It then gets the name that the directory will have. */
    private static Path realPath(Path path) throws IOException {
        Path parent = path.getParent();
        return parent != null && Files.notExists(path)
                ? realPath(parent).resolve(path.getFileName())
                : path.toRealPath();
    }
}
