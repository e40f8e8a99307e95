package io.tidemark.kmip.testing;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundInvoker;

/** Closes connections, in an orderly way or by a reset. */
final class Ending {
    private Ending() {}

    @SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no further work
    static void of(ChannelOutboundInvoker channel) {
        channel.close();
    }

    /** Closes the connection on its event loop without its handlers, so that TLS sends no goodbye. */
    static void byReset(Channel channel) {
        if (!channel.isOpen()) {
            // The client has been quicker.
            return;
        }
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
        channel.unsafe().close(channel.voidPromise());
    }
}
