package io.tidemark.pipeline.api;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * One configuration, with its own threads and connections. Several may be open in one JVM. It is safe for use by several threads.
 *
 * <p>No method blocks or prints, and nothing happens before a subscription. Results arrive on Tidemark's threads. Failures arrive as {@link
 * TidemarkFailure}. A cancelled operation cleans up in the background, and {@link #close} waits for that.
 */
public final class Tidemark {
    private final Site site;

    /** WAL files have shorter time limits than backups, and their own memory for uploads. */
    private final Site walSite;

    private final RunningOperations running;
    private final Mono<Void> closing;

    private Tidemark(Site site) {
        ProxyProperties.require(site.configuration(), System.getProperties());
        this.site = site;
        this.walSite = site.with(site.effective(), Occasion.SERVICE, site.events());
        this.running = new RunningOperations(site.files());
        this.closing = Await.<Void>sequential(() -> {
                    running.cancelAll();
                    walSite.close();
                    site.close();
                    site.settle();
                    return null;
                })
                .cache();
    }

    /** Reads and checks a configuration file. It connects to nothing yet. */
    public static Mono<Tidemark> open(Path configuration) {
        return open(TidemarkOptions.of(configuration));
    }

    public static Mono<Tidemark> open(TidemarkOptions options) {
        return sequential(() -> new Tidemark(options.site()))
                .onErrorMap(Exception.class, failure -> TidemarkFailure.of(failure, ClusterHints.NONE));
    }

    /** Returns the names of the configured clusters. */
    public List<String> clusters() {
        return List.copyOf(site.configuration().clusters().keySet());
    }

    /** Returns the only cluster, or the one of {@code default-cluster}. Throws {@link TidemarkFailure} if there is no such one. */
    public Cluster cluster() {
        return find(null);
    }

    /** Throws {@link TidemarkFailure} if no cluster has this name. */
    public Cluster cluster(String name) {
        return find(name);
    }

    private Cluster find(@Nullable String name) {
        try {
            return new Cluster(site, walSite, site.configuration().cluster(name), running);
        } catch (UsageError unknown) {
            throw TidemarkFailure.of(unknown, ClusterHints.NONE);
        }
    }

    /** Lets the running operations fail, waits for their clean-up, and ends all threads and connections. It may be repeated. */
    public Mono<Void> close() {
        return closing;
    }
}
