package io.tidemark.it.tampering;

import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.Stores;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.local.LocalDirectoryStore;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Runs commands on repositories in directories. Commands remember nothing from earlier ones, so that each one sees the changed
 * repository.
 */
final class DirectoryCommand implements Stores {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private DirectoryCommand() {}

    /** Runs a command with this working directory. */
    static InProcessCommand.Answer run(Path directory, String... args) {
        return InProcessCommand.run(directory, LIMIT, new DirectoryCommand(), args);
    }

    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        return LocalDirectoryStore.open(
                root(cluster, repository), InProcessCommand.ENGINE.files(), InProcessCommand.ENGINE.random());
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        return LocalDirectoryStore.create(
                        root(cluster, repository), InProcessCommand.ENGINE.files(), InProcessCommand.ENGINE.random())
                .cast(ObjectStore.class);
    }

    private static Path root(ClusterSettings cluster, RepositorySettings repository) {
        return ((RepositoryPlace.Directory) repository.place()).directory().resolve(cluster.name());
    }
}
