package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.List;

/** Removes what interrupted runs have left in the repositories of a cluster, and extends the locks of what has to stay. */
public record RepairOperation(Site site, ClusterSettings cluster) {
    /** The result for one repository. */
    public record Repaired(
            @Json.Inline RepairReport report,
            boolean dryRun,
            @Json.Inline LockReport locks) {
        public long refusedCount() {
            return report.refusedCount() + locks.refusedCount();
        }
    }

    /** @param olderThan uploads that began later are kept */
    public Repaired run(RepositorySettings settings, Duration olderThan, RunMode mode) {
        MarkWriter writer = MarkWriter.of(site);
        PrincipalKeys principals = site.principalKeys(StandIns.of(cluster.tde().providers()), cluster.dataDirectory());
        try (Repository repository = await(site.open(cluster, settings))) {
            RepairReport report = Repair.run(repository, olderThan, writer, mode);
            // Extend the locks first. Reading WAL takes long and may fail.
            LockReport locks = mode.isDryRun()
                    ? new LockReport(repository.name(), 0, List.of(), 0)
                    : LockExtension.run(repository, site.clock());
            return new Repaired(
                    report.and(ConvertedWal.run(repository, principals, site.events(), writer, mode)),
                    mode.isDryRun(),
                    locks);
        }
    }
}
