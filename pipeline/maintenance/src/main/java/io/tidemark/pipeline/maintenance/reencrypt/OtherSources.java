package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.maintenance.expire.Claims;
import io.tidemark.pipeline.maintenance.retention.RepositoryLoss;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** Compares the source with the other repositories of the old configuration, which the user is going to delete too. */
final class OtherSources {
    private final List<String> differences = new ArrayList<>();
    private final List<RefusedForSafety> behind = new ArrayList<>();

    OtherSources(Repository source, Map<String, Mono<Repository>> others) {
        Claims.refusalToGiveUp(source).ifPresent(behind::add);
        others.forEach((name, opening) -> {
            try (Repository other = await(opening)) {
                Claims.refusalToGiveUp(other).ifPresent(behind::add);
                List<RepositoryLoss> losses = RepositoryLoss.without(other, List.of(source));
                first(losses, RepositoryLoss.Kind.EXPIRED)
                        .ifPresent(what -> differences.add(other + " keeps history that has expired in \""
                                + source.name() + "\", such as " + what));
                first(losses, RepositoryLoss.Kind.MISSING)
                        .ifPresent(what -> behind.add(new RefusedForSafety(
                                source + " lacks " + what + ", which " + other + " has",
                                "run " + ShownCommand.of("copy", "--to", source.name(), "--from", name)
                                        + ", or for damage `tidemark verify --repair`, and then this command again")));
                first(losses, RepositoryLoss.Kind.DAMAGED)
                        .ifPresent(what -> differences.add("only " + other + " has " + what));
            } catch (StoreException | StoreFailed | KeysFailed | IntegrityFailed failure) {
                differences.add("repository \"" + name + "\" could not be compared: " + failure.getMessage());
            }
        });
    }

    private static Optional<String> first(List<RepositoryLoss> losses, RepositoryLoss.Kind kind) {
        return losses.stream()
                .filter(loss -> loss.kind() == kind)
                .map(RepositoryLoss::what)
                .findFirst();
    }

    /**
     * Returns a sentence for each repository that keeps more history than the source, or cannot be read. The user accepts that by naming the source.
     *
     * @throws RefusedForSafety if the user has not
     */
    List<String> accepted(ReencryptionRequest request) {
        if (!differences.isEmpty() && request.from() == null) {
            throw new RefusedForSafety(
                    differences.get(0),
                    "name the repository with the longest history with --from. Only that one is re-encrypted");
        }
        return differences;
    }

    /** Refuses a source that lacks what {@code copy} would bring it, which is certain only while nothing is written. Also refuses while an instant recovery reads an old repository. */
    void requireNotBehind() {
        if (!behind.isEmpty()) {
            throw behind.get(0);
        }
    }
}
