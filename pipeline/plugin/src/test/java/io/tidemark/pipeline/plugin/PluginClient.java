package io.tidemark.pipeline.plugin;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.tidemark.pipeline.plugin.protocol.Fields;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Calls the plugin as the operator and its instance manager do. */
public final class PluginClient implements AutoCloseable {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ManagedChannel channel;

    private PluginClient(NettyChannelBuilder builder) {
        this.channel = builder.eventLoopGroup(loops).build();
    }

    public static PluginClient onSocket(Path socket) {
        return new PluginClient(NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .overrideAuthority("localhost")
                .usePlaintext());
    }

    static PluginClient withTls(int port, SslContext tls) {
        return new PluginClient(
                NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .channelType(NioSocketChannel.class)
                        .overrideAuthority("localhost")
                        .sslContext(tls));
    }

    /** Throws a {@code StatusRuntimeException} with the plugin's words if the call fails. */
    public Fields call(String method, Fields request) {
        return ClientCalls.blockingUnaryCall(channel, Fields.method("cnpgi." + method), CallOptions.DEFAULT, request);
    }

    public Future<Fields> begin(String method, Fields request) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(Fields.method("cnpgi." + method), CallOptions.DEFAULT), request);
    }

    /** Returns a Cluster named prod with these fields in its specification. They are written with single quotes. */
    public static String cluster(String specification) {
        return ("{'metadata': {'name': 'prod', 'namespace': 'shop', 'uid': 'one'}, 'spec': {" + specification + "}}")
                .replace('\'', '"');
    }

    @Override
    public void close() {
        channel.shutdownNow();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
