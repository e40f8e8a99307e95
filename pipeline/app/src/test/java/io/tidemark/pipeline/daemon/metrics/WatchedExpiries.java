package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.cli.command.CommandContext;
import reactor.core.publisher.Flux;

/** Gives tests of other packages the certificates that the service watches. */
public final class WatchedExpiries {
    private WatchedExpiries() {}

    public static Flux<Standing.Expiry> of(CommandContext context) {
        return Expiries.of(context.site());
    }
}
