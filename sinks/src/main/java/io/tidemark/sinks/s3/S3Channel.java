package io.tidemark.sinks.s3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import java.io.IOException;
import java.net.SocketAddress;

/**
 * A socket to the store that passes answers on in large pieces, and does not log failures of requests which have already ended.
 *
 * <p>When a request is cancelled or fails, the SDK (2.61.4) completes its future. Later it also sends an exception through the request's channel. By
 * then the channel may be closed, or the SDK may have removed the request's handlers, and Netty would warn that no handler took the exception.
 * A last handler of ours would not help, because Netty removes all handlers from a closed channel.
 */
final class S3Channel extends NioSocketChannel {
    private static final int MOST_PIECE_BYTES = 1 << 16;

    /**
     * The SDK's decoder cuts a body into pieces of 8 KiB, and has no setting for that. Each piece costs a way through all handlers and a change of
     * the thread. A tunnel through a proxy gets its decoder later, and keeps it.
     */
    @Override
    protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
        ChannelHandlerContext usual = pipeline().context(HttpClientCodec.class);
        if (usual != null) {
            HttpDecoderConfig large = new HttpDecoderConfig().setMaxChunkSize(MOST_PIECE_BYTES);
            pipeline()
                    .replace(
                            usual.name(),
                            usual.name(),
                            new HttpClientCodec(
                                    large,
                                    /* parseHttpAfterConnectRequest= */ false,
                                    /* failOnMissingResponse= */ false));
        }
        return super.doConnect(remote, local);
    }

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
