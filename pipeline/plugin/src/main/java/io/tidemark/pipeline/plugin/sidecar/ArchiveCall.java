package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.daemon.ahead.ArchiveLines;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.RunningServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Archives WAL for an instance. The methods block. */
final class ArchiveCall {
    /** A server that shuts down waits for its archiver, and a switchover waits for that server. The files stay ready, and are archived later. */
    private static final Duration WHILE_STOPPING = Duration.ofSeconds(5);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    private final Instance instance;
    private final Admission admission;

    /** The file that PostgreSQL tries three times before it gives up. */
    private volatile @Nullable Path tooSlow;

    ArchiveCall(Instance instance, Admission admission) {
        this.instance = instance;
        this.admission = admission;
    }

    Fields answer(Fields request) {
        ClusterObject object = ClusterObject.parse(request.text(1));
        object.requireDestination();
        Path file = instance.inPgWal(request.text(2));
        awaitDone(Mono.firstWithSignal(
                instance.with(service -> {
                    admission.require(service.site(), object);
                    archive(service, file);
                }),
                endOfPatience(file)));
        return Fields.NONE;
    }

    private Mono<Void> endOfPatience(Path file) {
        Scheduler timer = instance.site().files();
        return Mono.delay(LOOK_AGAIN, timer)
                .publishOn(timer)
                .repeat(() -> PostmasterPid.ifReadable(instance.data())
                        .filter(PostmasterPid::isStopping)
                        .isEmpty())
                .then(Mono.delay(file.equals(tooSlow) ? Duration.ZERO : WHILE_STOPPING, timer))
                .doOnNext(late -> tooSlow = file)
                .then(Mono.error(() -> new DeadlinePassed(
                        file + " is not archived yet, and the server's shutdown does not wait for it")));
    }

    private void archive(Service service, Path file) {
        Path data = instance.data();
        ClusterSettings cluster = Instance.cluster(service.site());
        Optional<Long> server = await(Mono.fromCallable(() -> RunningServer.on(data)));
        if (server.isPresent()) {
            // Only the server's archive_command calls while it runs, so the daemon may archive ahead.
            awaitDone(service.archiving().push(new ArchiveLines.Request(cluster, data, file, server.get())));
        } else {
            awaitDone(new WalOperations(service.site(), cluster).pushBeforeRewind(Origin.find(data, data), file));
        }
    }
}
