package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.pgwal.ReadyFiles;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Archives what a stopped server has left ready, before the sidecar ends. The operator's {@code archive_command} fails once the Cluster is deleted, so
 * the segment with the last commits would go with the volume. The methods block.
 */
record LastSegments(Instance instance, Admission admission, KubernetesApi api, Function<Throwable, String> words) {
    /** The volume stays, and the next pod waits for this one. */
    private static final Duration IF_THE_CLUSTER_STAYS = Duration.ofSeconds(10);

    private static final Duration IF_IT_IS_DELETED = Duration.ofMinutes(10);
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(5);

    void archive() {
        try {
            Path data = instance.data();
            List<String> names = RunningServer.on(data).isPresent() ? List.of() : new ReadyFiles(data).names();
            if (!names.isEmpty()) {
                Optional<ClusterObject> cluster = api.clusterThatStays();
                awaitDone(instance.with(service -> archive(service.site(), cluster, names)));
            }
        } catch (IOException | RuntimeException failure) {
            instance.log().accept("the last WAL of this instance is not archived: " + words.apply(failure));
        }
    }

    private void archive(Site site, Optional<ClusterObject> cluster, List<String> names) {
        Origin origin = Origin.find(instance.data(), instance.data());
        WalOperations operations = new WalOperations(site, Instance.cluster(site));
        Mono<Void> admitted = sequential(() -> {
                    cluster.ifPresentOrElse(
                            object -> admission.require(site, object), () -> admission.requireNamespace(site));
                    return site;
                })
                .then();
        for (String name : names) {
            Mono<Void> push = admitted.then(operations.pushBeforeRewind(origin, Path.of("pg_wal", name)));
            awaitDone(
                    cluster.isPresent()
                            ? push.timeout(IF_THE_CLUSTER_STAYS, site.files())
                            : push.doOnError(failure -> instance.log().accept(words.apply(failure)))
                                    .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, BETWEEN_TRIES)
                                            .scheduler(site.files())
                                            .filter(LastSegments::mayPass))
                                    .timeout(IF_IT_IS_DELETED, site.files()));
            instance.log().accept("archived " + name + " after the server had stopped");
        }
    }

    private static boolean mayPass(Throwable failure) {
        return failure instanceof DeadlinePassed || failure instanceof TidemarkException ours && ours.isTransient();
    }
}
