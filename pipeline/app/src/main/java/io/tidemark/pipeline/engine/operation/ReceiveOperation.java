package io.tidemark.pipeline.engine.operation;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.ReceiveRules;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.receive.Heartbeat;
import io.tidemark.pipeline.receive.Receiver;
import io.tidemark.pipeline.stage.Compress;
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
