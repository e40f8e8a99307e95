package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.runtime.Site;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Deletes the {@code Backup} objects of a Cluster whose backups no repository keeps any more. Blocks. */
record BackupObjects(KubernetesApi api, Consumer<String> log) {
    /** Fails, and deletes nothing, unless every repository can be read. */
    void deleteExpired(Site site, ClusterObject cluster) {
        // A backup that ends after this listing is not in it.
        List<JsonPath> objects = api.backups().stream()
                .filter(one -> one.text("spec.cluster.name").equals(cluster.name())
                        && one.text("spec.pluginConfiguration.name").equals(Service.PLUGIN)
                        && one.text("status.phase").equals("completed"))
                .toList();
        Set<String> kept = new HashSet<>();
        Instant created = Instant.MAX;
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            try (Repository repository = await(site.open(Instance.cluster(site), settings))) {
                created = Collections.min(List.of(created, repository.marker().created()));
                Inventory.all(repository)
                        .forEach(system -> system.unexpired().forEach(label -> kept.add(label.value())));
            }
        }
        for (JsonPath object : objects) {
            String label = object.text("status.backupId");
            // An older object belongs to an earlier Cluster of this name, whose backups lie elsewhere.
            if (!kept.contains(label)
                    && Instant.parse(object.text("status.stoppedAt")).isAfter(created)) {
                api.deleteBackup(object.text("metadata.name"));
                log.accept("deleted the Backup " + object.text("metadata.name") + ", because backup " + label
                        + " has expired");
            }
        }
    }
}
