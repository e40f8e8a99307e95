package io.tidemark.pipeline.search;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.runtime.Site;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What one repository has answered. A failure is kept, so that the other repositories can still be shown.
 *
 * @param result null after a failure, and if the repository has nothing to say
 */
public record Answer<T>(
        RepositorySettings repository,
        String location,
        @Nullable T result,
        @Nullable RuntimeException failure) {

    /** Opens the repository, asks, and closes it. A wrong configuration is thrown. */
    public static <T> Answer<T> of(
            Site site,
            ClusterSettings cluster,
            RepositorySettings settings,
            Function<Repository, Optional<T>> question) {
        String location = settings.place().of(cluster.name());
        Mono<Repository> opening = site.open(cluster, settings);
        try (Repository repository = await(opening)) {
            return new Answer<>(settings, location, question.apply(repository).orElse(null), null);
        } catch (RuntimeException failure) {
            return new Answer<>(settings, location, null, failure);
        }
    }

    /** Returns the result, or throws the failure. */
    public Optional<T> orThrow() {
        if (failure != null) {
            throw failure;
        }
        return Optional.ofNullable(result);
    }
}
