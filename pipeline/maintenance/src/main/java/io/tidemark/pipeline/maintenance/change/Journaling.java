package io.tidemark.pipeline.maintenance.change;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.journal.Journal;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.util.List;
import java.util.function.Supplier;

/** Adds to the {@link Journal} of a repository. That must never stop the work that it is about, so a failure is only reported. Blocks. */
public record Journaling(Site site, ClusterSettings cluster) {

    private static final EventKind NOT_RECORDED = new EventKind(
            "TM-JRN-001", Severity.WARN, "events could not be recorded, so a report for their period will lack them");

    public void add(Repository repository, Supplier<List<JournalEntry>> entries) {
        reporting(
                repository.name(),
                () -> new Journal(repository.objects())
                        .add(entries.get(), site.clock().instant()));
    }

    /** Adds an entry in each repository of the cluster. */
    public void addEverywhere(JournalEntry entry) {
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            reporting(settings.name(), () -> {
                try (Repository repository = await(site.open(cluster, settings))) {
                    add(repository, () -> List.of(entry));
                }
            });
        }
    }

    private void reporting(String repository, Runnable work) {
        try {
            work.run();
        } catch (StoreException | TidemarkException failure) {
            site.events(cluster)
                    .report(Event.of(NOT_RECORDED)
                            .with("repository", repository)
                            .because(failure));
        }
    }
}
