package io.tidemark.pipeline.runtime.store;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.KeptKeyset;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.ObjectStore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A repository that the configuration names. It may not be reachable.
 *
 * @param place its address, as the configuration has it
 * @param opening opens the repository anew for each subscriber, who has to close it
 * @param store emits the store, which can be asked without any key
 * @param kept null if an opening costs nothing
 */
public record ConfiguredRepository(
        String name,
        Requirement requirement,
        String place,
        Mono<Repository> opening,
        Mono<ObjectStore> store,
        @Nullable KeptKeyset kept) {
    public ConfiguredRepository(
            String name, Requirement requirement, String place, Mono<Repository> opening, Mono<ObjectStore> store) {
        this(name, requirement, place, opening, store, null);
    }

    public ConfiguredRepository openedBy(Mono<Repository> other) {
        return new ConfiguredRepository(name, requirement, place, other, store);
    }

    public boolean required() {
        return requirement == Requirement.REQUIRED;
    }

    /** Opens the repository, works with it, and closes it. */
    public <T> Mono<T> use(Function<Repository, Mono<T>> work) {
        return closing(kept == null ? opening : opening.doOnNext(kept::keep), work);
    }

    /** Does the same with the keyset that was read lately, if there is one. For work that concludes nothing from a missing object. */
    public <T> Mono<T> useLately(Function<Repository, Mono<T>> work) {
        return kept == null ? use(work) : closing(kept.open().switchIfEmpty(opening.doOnNext(kept::keep)), work);
    }

    /** Does such work only if that saves the opening; empty otherwise. */
    public <T> Mono<T> ifKept(Function<Repository, Mono<T>> work) {
        return kept == null ? Mono.empty() : closing(kept.open(), work);
    }

    /** Completes when the work has stored something in a repository that has its keyset. The work is repeated if the keyset has changed. */
    public Mono<Void> write(Function<Repository, Mono<Void>> work) {
        return ifKept(repository ->
                        work.apply(repository).then(requireNonNull(kept).isStillThere(repository)))
                .defaultIfEmpty(false)
                .flatMap(isDone -> isDone ? Mono.empty() : use(work));
    }

    private static <T> Mono<T> closing(Mono<Repository> opened, Function<Repository, Mono<T>> work) {
        return Mono.usingWhen(opened, work, repository -> Mono.fromRunnable(repository::close));
    }
}
