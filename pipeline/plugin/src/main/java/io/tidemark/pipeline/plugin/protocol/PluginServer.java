package io.tidemark.pipeline.plugin.protocol;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import reactor.core.Disposable;

/** A gRPC server with the services of one half of the plugin. The methods block. */
public final class PluginServer implements AutoCloseable {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Function<Throwable, String> words;
    private final Server server;

    private PluginServer(NettyServerBuilder builder, List<Service> services, Function<Throwable, String> words) {
        this.words = words;
        builder.bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .addService(definition(Service.identity(services)));
        services.forEach(service -> builder.addService(definition(service)));
        this.server = builder.build();
    }

    /**
     * Listens on a Unix socket, which replaces the one of an earlier process.
     *
     * @param words turns the failure of a call into the text that the operator shows
     */
    public static PluginServer onSocket(Path socket, List<Service> services, Function<Throwable, String> words) {
        try {
            Files.deleteIfExists(socket);
            NettyServerBuilder builder = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                    .channelType(NioServerDomainSocketChannel.class)
                    .withChildOption(ChannelOption.SO_KEEPALIVE, null);
            return new PluginServer(builder, services, words).started();
        } catch (IOException e) {
            throw new UsageError("cannot listen on " + socket + ": " + SystemWords.of(e), e);
        }
    }

    /**
     * Listens on a port, for clients with the operator's certificate only.
     *
     * @param certificates has {@code tls.crt} and {@code tls.key} of this server, and the operator's {@code client.crt}
     */
    public static PluginServer withTls(
            InetSocketAddress address, Path certificates, List<Service> services, Function<Throwable, String> words) {
        try {
            NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                    .channelType(NioServerSocketChannel.class)
                    .sslContext(GrpcSslContexts.forServer(
                                    certificates.resolve("tls.crt").toFile(),
                                    certificates.resolve("tls.key").toFile())
                            .trustManager(certificates.resolve("client.crt").toFile())
                            .clientAuth(ClientAuth.REQUIRE)
                            .protocols("TLSv1.3")
                            .build());
            return new PluginServer(builder, services, words).started();
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError(
                    "cannot listen on port " + address.getPort() + " with the certificates in " + certificates + ": "
                            + SystemWords.of(e),
                    "the directory needs tls.crt, tls.key and the operator's client.crt, in PEM",
                    e);
        }
    }

    private PluginServer started() throws IOException {
        try {
            server.start();
            return this;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private ServerServiceDefinition definition(Service service) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service.name());
        service.calls()
                .forEach((name, call) -> definition.addMethod(
                        Fields.method(service.name() + "/" + name),
                        ServerCalls.asyncUnaryCall((request, caller) -> answer(call, request, caller))));
        return definition.build();
    }

    /** Each call has a thread of its own, which ends when the call is cancelled. */
    private void answer(UnaryOperator<Fields> call, Fields request, StreamObserver<Fields> caller) {
        Disposable running = Await.sequential(() -> call.apply(request))
                .subscribe(
                        answer -> {
                            caller.onNext(answer);
                            caller.onCompleted();
                        },
                        failure -> caller.onError(Status.FAILED_PRECONDITION
                                .withDescription(words.apply(failure))
                                .asException()));
        Context.current().addListener(ended -> running.dispose(), Runnable::run);
    }

    public int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
