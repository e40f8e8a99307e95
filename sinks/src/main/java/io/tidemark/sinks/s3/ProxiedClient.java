package io.tidemark.sinks.s3;

import io.tidemark.sinks.proxy.HttpProxy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.ProxyConfiguration;

/** Sends each request through the proxy or directly, as {@link HttpProxy#serves} says. The SDK's own list of exceptions knows no networks and no ports. */
record ProxiedClient(HttpProxy proxy, SdkAsyncHttpClient through, SdkAsyncHttpClient direct)
        implements SdkAsyncHttpClient {
    /** @param clients returns a new builder at each call */
    static ProxiedClient of(HttpProxy proxy, Supplier<NettyNioAsyncHttpClient.Builder> clients) {
        ProxyConfiguration.Builder way =
                unset().scheme("http").host(proxy.host()).port(proxy.port());
        HttpProxy.Login login = proxy.login();
        if (login != null) {
            way.username(login.user()).password(login.password());
        }
        return new ProxiedClient(
                proxy,
                clients.get().proxyConfiguration(way.build()).build(),
                clients.get().proxyConfiguration(unset().build()).build());
    }

    private static ProxyConfiguration.Builder unset() {
        return ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
    }

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
        return (proxy.serves(request.request().getUri()) ? through : direct).execute(request);
    }

    @Override
    public String clientName() {
        return direct.clientName();
    }

    @Override
    public void close() {
        through.close();
        direct.close();
    }
}
