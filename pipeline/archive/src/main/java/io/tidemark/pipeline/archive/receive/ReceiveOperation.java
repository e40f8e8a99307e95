package io.tidemark.pipeline.archive.receive;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;
import reactor.core.publisher.Mono;

/** Streams the WAL of one cluster into its required repositories, for the command and for the daemon. */
public record ReceiveOperation(Site site, ClusterSettings cluster, ReceiveRules rules) {
    /** Runs until its thread is interrupted, or fails as {@link Receiver.Refusal} says. */
    public void run(Receiver.Refusal refusal) {
        run(refusal, new Heartbeat(site.files()));
    }

    /** Does the same, and tells the heartbeat of each step. */
    public void run(Receiver.Refusal refusal, Heartbeat heartbeat) {
        List<Mono<Repository>> required = site.configuration().repositories(List.of()).stream()
                .filter(repository -> repository.requirement() == Requirement.REQUIRED)
                .map(repository -> Mono.defer(() -> site.open(cluster, repository)))
                .toList();
        if (required.isEmpty()) {
            throw new UsageError(
                    "no repository is required, so streamed WAL would be stored nowhere",
                    "set repository.<name>.required: true");
        }
        Receiver.Tools tools = new Receiver.Tools(
                site.clock(),
                site.files(),
                new Compress(site.configuration().compression().level(), site.cpu()),
                "tidemark " + ProductVersion.text(),
                site.events(cluster),
                heartbeat);
        new Receiver(
                        rules,
                        () -> site.connection(rules.connection() == null ? cluster.connection() : rules.connection()),
                        required,
                        site.postgres(),
                        tools)
                .run(refusal);
    }
}
