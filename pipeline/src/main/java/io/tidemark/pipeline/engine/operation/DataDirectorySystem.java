package io.tidemark.pipeline.engine.operation;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.PgControl;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads from a data directory to which PostgreSQL cluster it belongs. */
public final class DataDirectorySystem {
    private DataDirectorySystem() {}

    /** Returns the system identifier; empty if initdb has not run yet. Blocks. */
    public static Optional<SystemIdentifier> read(Path dataDirectory) {
        try {
            return Optional.of(
                    new SystemIdentifier(ClusterIdentity.read(dataDirectory).systemIdentifier()));
        } catch (NoSuchFileException noCluster) {
            return Optional.empty();
        } catch (IOException failure) {
            throw new StoreFailed("cannot read " + dataDirectory.resolve(PgControl.PATH) + ": " + failure, failure);
        }
    }

    /** Fails if a repository holds only objects of other clusters: two clusters must not share a directory there. */
    static Mono<Void> requireAdmitted(Path dataDirectory, List<Repository> repositories, Scheduler files) {
        return Mono.fromCallable(() -> read(dataDirectory))
                .subscribeOn(files)
                .flatMapMany(system -> system.isEmpty()
                        ? Flux.empty()
                        : Flux.fromIterable(repositories)
                                .transform(inTurn(
                                        repository -> Systems.requireAdmitted(repository.store(), system.get()))))
                .then();
    }
}
