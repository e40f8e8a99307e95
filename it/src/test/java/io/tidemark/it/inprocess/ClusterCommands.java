package io.tidemark.it.inprocess;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.local.LocalDirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs commands for a scenario's cluster in the test's process, so that the test can watch or change their requests to the repository "local". */
public final class ClusterCommands {
    private final Cluster cluster;
    private final PostgresServer server;
    private final Path own;
    private final Path key;
    private final Duration limit;

    /**
     * @param own an empty directory. The commands get their own key file and key memory there, because the server may have another user
     * @param limit how long one command may take
     */
    public ClusterCommands(Cluster cluster, PostgresServer server, Path own, Duration limit) throws IOException {
        this.cluster = cluster;
        this.server = server;
        this.own = own;
        this.limit = limit;
        this.key = Files.copy(cluster.directory().resolve("box.key"), own.resolve("box.key"));
    }

    /** Returns the store of the repository, for the test to wrap. */
    public ObjectStore openStore() {
        return LocalDirectoryStore.open(
                cluster.repository("local").resolve("prod"),
                InProcessCommand.ENGINE.files(),
                InProcessCommand.ENGINE.random());
    }

    /** Returns what the commands set differently from the cluster's configuration. The connection has the server's present port. */
    public List<String> settings() {
        return List.of(
                "keys.provider.box.file=" + key,
                "keys.memory=" + own.resolve("memory"),
                "cluster.prod.connection=" + cluster.connection(server),
                "backup.checkpoint=fast");
    }

    /** Runs a command to its end, with this store in the place of the repository's. */
    public InProcessCommand.Answer run(ObjectStore store, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--config=" + cluster.product().configuration());
        settings().forEach(setting -> all.add("--set=" + setting));
        return InProcessCommand.run(cluster.directory(), limit, new OneStore(store), all.toArray(String[]::new));
    }
}
