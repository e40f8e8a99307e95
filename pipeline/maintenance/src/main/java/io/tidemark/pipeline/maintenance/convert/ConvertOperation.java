package io.tidemark.pipeline.maintenance.convert;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;
import java.util.function.Consumer;

/** Gives the normal form to the segments that were stored as pg_tde encrypted them. */
public record ConvertOperation(Site site, ClusterSettings cluster) {

    /** Works on one repository after the other, and ends at the first one that fails. */
    public void run(List<RepositorySettings> repositories, RunMode mode, Consumer<ConvertReport> each) {
        Convert convert = new Convert(
                site.principalKeys(TdeProviders.StandIns.of(cluster.tde().providers()), cluster.dataDirectory()),
                "tidemark " + ProductVersion.text(),
                new Compress(site.configuration().compression().level(), site.cpu()),
                site.clock(),
                site.events());
        for (RepositorySettings settings : repositories) {
            try (Repository opened = await(site.open(cluster, settings))) {
                each.accept(mode.isDryRun() ? convert.plan(opened) : convert.run(opened));
            }
        }
    }
}
