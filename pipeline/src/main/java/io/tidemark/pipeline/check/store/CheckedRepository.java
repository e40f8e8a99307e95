package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A configured repository, which may or may not be usable.
 *
 * @param root for questions about the keyset
 * @param opening opens the repository again for each subscriber, who must close it
 * @param inventory what the repository contains; read only once, for all probes
 */
public record CheckedRepository(
        String name,
        Requirement requirement,
        RepositoryPlace place,
        KeyRoot root,
        Mono<Repository> opening,
        Mono<RootInfo> inventory) {

    public static CheckedRepository of(
            String name, Requirement requirement, RepositoryPlace place, KeyRoot root, Mono<Repository> opening) {
        Mono<RootInfo> inventory = Mono.usingWhen(
                opening,
                repository -> sequential(() -> RootInfo.of(repository)),
                repository -> Mono.fromRunnable(repository::close));
        return new CheckedRepository(name, requirement, place, root, opening, inventory.cache());
    }

    /** Opens the repository, does the work, and closes it. */
    <T> Flux<T> use(Function<Repository, Publisher<T>> work) {
        return Flux.usingWhen(opening, work, repository -> Mono.fromRunnable(repository::close));
    }

    /**
     * Does the same for a probe. If the repository does not open, the probe is skipped, because the probe for the keyset
     * reports the reason.
     */
    public Flux<Finding> findings(String probe, Function<Repository, Publisher<Finding>> work) {
        // Errors while opening must be told apart from errors of the probe's own work. An onErrorResume after the
        // work would mix them.
        return Flux.usingWhen(
                        opening.map(Opening::new).onErrorResume(failure -> Mono.just(new Opening(null))),
                        opened -> opened.repository() == null
                                ? Flux.just(Finding.skipped(probe, this + " does not open"))
                                : work.apply(opened.repository()),
                        opened -> Mono.fromRunnable(opened::close))
                .onErrorResume(failure -> Flux.just(Finding.failed(probe, failure)))
                .map(this::weighed);
    }

    /**
     * Weakens a failure of an optional repository to a warning, because archiving works without it. Damage is always a failure.
     */
    public Finding weighed(Finding finding) {
        boolean damage = finding.kind() == FailureKind.INTEGRITY
                || finding.failure() instanceof TidemarkException ours && ours.kind() == FailureKind.INTEGRITY;
        return requirement == Requirement.REQUIRED || damage ? finding : finding.asWarning();
    }

    /** Returns a text for messages: {@code repository "paris"}. */
    @Override
    public String toString() {
        return "repository \"" + name + "\"";
    }

    /** The repository, or null if it did not open. */
    private record Opening(@Nullable Repository repository) {
        void close() {
            if (repository != null) {
                repository.close();
            }
        }
    }
}
