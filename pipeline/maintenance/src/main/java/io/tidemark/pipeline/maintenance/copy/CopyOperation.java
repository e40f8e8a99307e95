package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/** Copies what one repository of a cluster lacks from another one. The result says what was copied, and what could not be. */
public record CopyOperation(Site site, ClusterSettings cluster) {
    /**
     * @param sources the first one that opens is used; at least one. If none opens, the failure of the first one is thrown
     *
     */
    public CopyReport run(
            List<RepositorySettings> sources, RepositorySettings target, Share share, RunMode mode, Progress progress) {
        try (Repository to = await(site.open(cluster, target));
                Repository from = firstThatOpens(sources)) {
            return mode.isDryRun() ? copy().plan(from, to, share) : copy().run(from, to, share, progress);
        } finally {
            if (!mode.isDryRun()) {
                ChangeMark.of(site, cluster).set(site.clock().instant());
            }
        }
    }

    /** Returns the object that copies, for a caller that has opened the repositories itself. */
    public Copy copy() {
        return new Copy(site.keysets(cluster), MarkWriter.of(site));
    }

    private Repository firstThatOpens(List<RepositorySettings> sources) {
        List<RuntimeException> failures = new ArrayList<>();
        for (RepositorySettings settings : sources) {
            Mono<Repository> opening = site.open(cluster, settings);
            try {
                return await(opening);
            } catch (RuntimeException failure) {
                failures.add(failure);
            }
        }
        throw failures.get(0);
    }
}
