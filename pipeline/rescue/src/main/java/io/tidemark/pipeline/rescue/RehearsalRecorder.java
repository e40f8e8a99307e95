package io.tidemark.pipeline.rescue;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts the record of a rehearsal into repositories, and removes old ones. An identity that may do neither can still rehearse. */
record RehearsalRecorder(Site site, RestoreSources sources, RescueObserver audience) {
    /**
     * Returns the names of the repositories that have taken the record.
     *
     * @param source the repository that was restored from; null if none gave a plan, so that all have failed
     */
    List<String> record(Rehearsal rehearsal, @Nullable String source) {
        List<String> recorded = new ArrayList<>();
        for (RepositorySettings settings : sources.repositories()) {
            if (source != null && !source.equals(settings.name())) {
                continue;
            }
            try (Repository repository = await(sources.opening(settings))) {
                RehearsalName name =
                        RehearsalName.of(rehearsal.finished(), site.random().nextInt());
                if (MarkWriter.of(site).put(repository, name.objectName(), Rehearsal.KIND, rehearsal.content())) {
                    recorded.add(settings.name());
                }
                prune(repository);
            } catch (RuntimeException failure) {
                audience.remark("the rehearsal could not be recorded in repository \"" + settings.name()
                        + "\", so info and the alerts do not show it: "
                        + SystemWords.of(failure).lines().findFirst().orElse(""));
            }
        }
        ChangeMark.of(site, sources.cluster()).set(site.clock().instant());
        return recorded;
    }

    private void prune(Repository repository) {
        try {
            Rehearsals.prune(repository, site.clock().instant());
        } catch (StoreException mayNotDelete) {
            // expire removes them too, with an identity that may.
        }
    }
}
