package io.tidemark.pipeline.backup;

import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.backup.source.OnlineServer;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.NodeName;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the data directory of the server that is backed up, and the name of its node. */
record ServerPlace(Site site, ClusterSettings cluster) {
    OnlineBackup.Site of(OnlineServer server) {
        Path configured = cluster.dataDirectory();
        Path candidate = configured == null && server.where().startsWith("/")
                ? server.dataDirectory().orElse(null)
                : configured;
        Path directory = candidate != null && server.isAt(candidate) ? candidate : null;
        // A server on another host fails the backup itself, at a file of the filling that it cannot read.
        if (directory != null) {
            new FillingDirectory(directory).requireEndedForBackup();
        }
        boolean hasKeys = directory != null && Files.isReadable(directory.resolve(TdeFiles.DIRECTORY));
        return new OnlineBackup.Site(node(server), directory, hasKeys ? directory : null, cluster.configFiles());
    }

    /** The data directory of a server may be on another machine. */
    private Node node(OnlineServer server) {
        Path configured = cluster.dataDirectory();
        boolean local = server.where().startsWith("/");
        if (cluster.node() != null || configured != null || local) {
            Path known = configured == null ? server.dataDirectory().orElse(Path.of("/")) : configured;
            return new Node(site.node(cluster, known));
        }
        Path there = server.dataDirectory()
                .orElseThrow(() -> new UsageError(
                        "the node has no name: " + server.where() + " does not say where its data directory is",
                        "name it: cluster." + cluster.name() + ".node"));
        return new Node(NodeName.of(server.where().replaceFirst(":[0-9]+$", ""), there));
    }
}
