package io.tidemark.it.tampering;

import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.runtime.Stores;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.local.LocalDirectoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Runs commands on repositories in directories. Each command has its own {@code keys.memory} and so remembers nothing from earlier ones,
 * so that each one sees the changed
 * repository.
 */
final class DirectoryCommand implements Stores {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private DirectoryCommand() {}

    /** Runs a command with this working directory. */
    static InProcessCommand.Answer run(Path directory, String... args) {
        try (ScratchDirectory memory = ScratchDirectory.create("tidemark-memory-")) {
            String[] words = Stream.concat(
                            Stream.of(args),
                            Stream.of("--set", "keys.memory=" + memory.root().resolve("own")))
                    .toArray(String[]::new);
            return InProcessCommand.run(directory, LIMIT, new DirectoryCommand(), words);
        }
    }

    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        return LocalDirectoryStore.open(
                root(cluster, repository), InProcessCommand.ENGINE.files(), InProcessCommand.ENGINE.random());
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        return LocalDirectoryStore.create(
                        root(cluster, repository),
                        null,
                        InProcessCommand.ENGINE.files(),
                        InProcessCommand.ENGINE.random())
                .cast(ObjectStore.class);
    }

    private static Path root(ClusterSettings cluster, RepositorySettings repository) {
        return ((RepositoryPlace.Directory) repository.place()).directory().resolve(cluster.name());
    }
}
