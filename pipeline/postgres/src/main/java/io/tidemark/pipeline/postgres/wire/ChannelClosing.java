package io.tidemark.pipeline.postgres.wire;

import io.netty.channel.ChannelOutboundInvoker;

/** Closes a channel without waiting for the result. The channel's closeFuture tells when it is closed. */
final class ChannelClosing {
    private ChannelClosing() {}

    @SuppressWarnings("FutureReturnValueIgnored") // If closing fails, there is nothing left to do.
    static void begin(ChannelOutboundInvoker channel) {
        channel.close();
    }
}
