package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.sinks.ObjectStore;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * A repository that the configuration names. It may not be reachable.
 *
 * @param place its address, as the configuration has it
 * @param opening opens the repository anew for each subscriber, who has to close it
 * @param store emits the store, which can be asked without any key
 */
public record ConfiguredRepository(
        String name, Requirement requirement, String place, Mono<Repository> opening, Mono<ObjectStore> store) {

    /** For a repository that always counts as reachable. */
    public ConfiguredRepository(String name, Requirement requirement, String place, Mono<Repository> opening) {
        this(name, requirement, place, opening, Mono.empty());
    }

    public ConfiguredRepository(String name, Requirement requirement, Mono<Repository> opening) {
        this(name, requirement, name, opening);
    }

    ConfiguredRepository openedBy(Mono<Repository> other) {
        return new ConfiguredRepository(name, requirement, place, other, store);
    }

    boolean required() {
        return requirement == Requirement.REQUIRED;
    }

    /** Opens the repository, works with it, and closes it. */
    <T> Mono<T> use(Function<Repository, Mono<T>> work) {
        return Mono.usingWhen(opening, work, repository -> Mono.fromRunnable(repository::close));
    }
}
