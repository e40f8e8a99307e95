package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.runtime.Site;
import reactor.core.publisher.Flux;

/** Gives tests of other packages the certificates that the service watches. */
public final class WatchedExpiries {
    private WatchedExpiries() {}

    public static Flux<Standing.Expiry> of(Site site) {
        return Expiries.of(site);
    }
}
