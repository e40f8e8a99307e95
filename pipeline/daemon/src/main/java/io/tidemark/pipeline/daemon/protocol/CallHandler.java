package io.tidemark.pipeline.daemon.protocol;

import reactor.core.publisher.Mono;

/** Does the work of calls. */
@FunctionalInterface
public interface CallHandler {
    /**
     * Answers one call. The work begins with the subscription, on a thread that may block. The daemon cancels it when the
     * caller closes the connection, and when the daemon itself ends. If the flow fails, or ends without a verdict, the caller
     * gets {@link CallOutcome.Declined}, and the command does the work itself.
     *
     * <p>The call comes from the daemon's own user, from the same installation, and from a working directory that is the same
     * one here. The handler has to find out whether the caller uses the same configuration.
     */
    Mono<CallOutcome> handle(Call call, CallerOutput output);
}
