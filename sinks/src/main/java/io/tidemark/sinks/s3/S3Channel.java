package io.tidemark.sinks.s3;

import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;

/**
 * A socket to the store that does not log failures of requests which have already ended.
 *
 * <p>When a request is cancelled or fails, the SDK (2.61.4) completes its future. Later it also sends an exception through the request's channel. By
 * then the channel may be closed, or the SDK may have removed the request's handlers, and Netty would warn that no handler took the exception.
 * A last handler of ours would not help, because Netty removes all handlers from a closed channel.
 */
final class S3Channel extends NioSocketChannel {
    @Override
    protected DefaultChannelPipeline newChannelPipeline() {
        return new DefaultChannelPipeline(this) {
            @Override
            protected void onUnhandledInboundException(Throwable failure) {
                // On an open channel, the SDK passes a cancellation on as an IOException.
                boolean isLate = !isOpen() || failure instanceof IOException;
                if (!isLate || failure instanceof Error) {
                    super.onUnhandledInboundException(failure);
                }
            }
        };
    }
}
