package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.PodRole;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * The server beside which the sidecar runs, and what the sidecar has for its work.
 *
 * @param site has the threads and the environment of this process, but no configuration that can be relied on
 * @param log gets what the user should know
 */
public record Instance(Site site, Daemon daemon, Launcher launcher, Consumer<String> log) {
    /** The daemon in the same process. */
    public interface Daemon {
        /** Works under the configuration that is in force. Fails with a {@link UsageError} if there is none that can be used. */
        Mono<Void> with(Function<Service, Mono<Void>> work);

        /** Returns what the daemon knows of its clusters; empty until it runs. Never blocks. */
        Optional<Standing> standing();
    }

    Path data() {
        return launcher.dataDirectory();
    }

    Map<String, String> environment() {
        return site.engine().environment();
    }

    PodRole roleIn(ClusterObject cluster) {
        return new PodRole(cluster, environment().getOrDefault("POD_NAME", "unknown"));
    }

    /** Runs steps that may block, under the configuration that is in force. */
    Mono<Void> with(Consumer<Service> steps) {
        return daemon.with(service -> sequential(() -> {
                    steps.accept(service);
                    return service;
                })
                .then());
    }

    /** The pod's variables name the cluster. If the Cluster names another one now, the operator replaces this pod. */
    static ClusterSettings cluster(Site configured) {
        return configured.configuration().cluster(null);
    }

    /** The operator makes PostgreSQL's path absolute, and the commands know their caller by the relative one. */
    Path inPgWal(String given) {
        Path path = data().relativize(data().resolve(given).normalize());
        if (path.getNameCount() != 2 || !path.startsWith("pg_wal")) {
            throw new UsageError("'" + given + "' is not a file in " + data().resolve("pg_wal"));
        }
        return path;
    }
}
