package io.tidemark.pipeline.check;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/** Looks for commits that no required repository has. */
public record UnstoredAge(Site site, ClusterSettings cluster) {
    /** Emits the age of the oldest one. Empty without an RPO, and unless the primary is on this host. Never fails. */
    public Mono<Observation.Unstored> oldest(List<Observation.Repository> seen) {
        if (cluster.check().rpo() == null) {
            return Mono.empty();
        }
        Map<String, RecoveryWindow> windows = new HashMap<>();
        seen.forEach(one -> one.window().ifPresent(window -> windows.put(one.name(), window)));
        List<String> required = seen.stream()
                .filter(Observation.Repository::isRequired)
                .map(Observation.Repository::name)
                .toList();
        return Mono.justOrEmpty(cluster.dataDirectory())
                .filter(directory -> !Files.notExists(directory.resolve(PgControl.PATH)))
                .flatMap(directory -> new WalOperations(site, cluster)
                        .fetcher(Origin.find(directory, directory), required)
                        .oldestUnstored(windows, site.clock().instant()))
                .map(age -> new Observation.Unstored(age, null))
                .onErrorResume(failure -> Mono.just(new Observation.Unstored(Duration.ZERO, Finding.text(failure))))
                .subscribeOn(site.files());
    }
}
