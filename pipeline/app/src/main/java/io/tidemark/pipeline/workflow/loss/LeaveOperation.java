package io.tidemark.pipeline.workflow.loss;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.sheet.SheetOperation;
import io.tidemark.pipeline.maintenance.expire.Claims;
import io.tidemark.pipeline.maintenance.retention.RepositoryLoss;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Marks a repository that the cluster stops using, after the proof that the others restore all that it does. The methods block. */
public record LeaveOperation(Site site, ClusterSettings cluster) {
    private static final int SHOWN = 3;

    /** @param acceptsLoss whether to go on although only this repository restores some moments */
    public record Request(RepositorySettings repository, String note, boolean acceptsLoss) {}

    /**
     * @param notice its sentence
     * @param otherClusters those of the configuration that have not left the repository, or may not have
     */
    public record Left(String notice, List<RepositoryLoss> givenUp, List<String> otherClusters) {}

    public Left leave(Request request) {
        List<RepositorySettings> others = site.configuration().repositories(List.of()).stream()
                .filter(one -> !one.equals(request.repository()))
                .toList();
        if (others.isEmpty() && request.note().isBlank()) {
            throw new RefusedForSafety(
                    "the cluster has no other repository",
                    "add the new one first: docs/operate/repositories.md. If the cluster is retired, say so with --note");
        }
        Map<RepositorySettings, Repository> staying = new LinkedHashMap<>();
        try (Repository going = await(site.open(cluster, request.repository()))) {
            List<String> notCounted = open(others, staying);
            List<RepositoryLoss> losses =
                    others.isEmpty() ? List.of() : RepositoryLoss.without(going, List.copyOf(staying.values()));
            if (!request.acceptsLoss()
                    && (others.isEmpty()
                            || losses.stream().anyMatch(loss -> loss.kind() == RepositoryLoss.Kind.CLAIMED))) {
                Claims.refusalToGiveUp(going).ifPresent(refusal -> {
                    throw refusal;
                });
            }
            if (!losses.isEmpty() && !request.acceptsLoss()) {
                throw refusal(going, losses, staying.keySet(), notCounted);
            }
            new LeavingNotice(
                            site.clock().instant(),
                            staying.keySet().stream()
                                    .map(new SheetOperation(site, cluster)::address)
                                    .toList(),
                            request.note())
                    .store(going.objects());
            return new Left(await(LeavingNotice.in(going)), losses, stillUsing(request.repository()));
        } finally {
            staying.values().forEach(Repository::close);
        }
    }

    /** Opens the repositories that the cluster has not left too. Returns a sentence about each of the others. */
    private List<String> open(List<RepositorySettings> others, Map<RepositorySettings, Repository> staying) {
        List<String> notCounted = new ArrayList<>();
        for (RepositorySettings other : others) {
            try {
                if (await(LeavingNotice.in(other.name(), site.store(cluster, other))
                        .hasElement())) {
                    notCounted.add("the cluster has left \"" + other.name() + "\" too");
                } else {
                    staying.put(other, await(site.open(cluster, other)));
                }
            } catch (StoreException | TidemarkException failure) {
                notCounted.add("\"" + other.name() + "\" cannot be read: " + SystemWords.of(failure));
            }
        }
        return notCounted;
    }

    private static RefusedForSafety refusal(
            Repository going, List<RepositoryLoss> losses, Set<RepositorySettings> staying, List<String> notCounted) {
        String lost = losses.stream().limit(SHOWN).map(RepositoryLoss::what).collect(Collectors.joining(", "))
                + (losses.size() > SHOWN ? ", and " + (losses.size() - SHOWN) + " more" : "");
        String copy = staying.isEmpty()
                ? "bring another repository back"
                : "fill the repository that is to keep them with "
                        + staying.stream()
                                .map(one -> ShownCommand.of("copy", "--to", one.name(), "--from", going.name())
                                        .toString())
                                .collect(Collectors.joining(" or "));
        return new RefusedForSafety(
                "only " + going + " has " + lost
                        + notCounted.stream().map(why -> "; " + why).collect(Collectors.joining()),
                copy + ", and run this command again. --accept-loss gives them up");
    }

    private List<String> stillUsing(RepositorySettings repository) {
        return site.configuration().clusters().values().stream()
                .filter(other -> !other.equals(cluster)
                        && await(site.hasMarker(other, repository)
                                .filter(isThere -> isThere)
                                .filterWhen(any -> LeavingNotice.in(repository.name(), site.store(other, repository))
                                        .hasElement()
                                        .map(isLeft -> !isLeft))
                                .hasElement()
                                .onErrorReturn(true)))
                .map(ClusterSettings::name)
                .toList();
    }

    public void comeBack(RepositorySettings left) {
        try (Repository repository = await(site.open(cluster, left))) {
            LeavingNotice.removeAll(repository.objects());
        }
    }
}
