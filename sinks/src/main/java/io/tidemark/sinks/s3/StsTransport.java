package io.tidemark.sinks.s3;

import io.tidemark.sinks.proxy.HttpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * The HTTP client with which the SDK asks STS for a role. The SDK's chain of credentials makes its own clients for STS, and takes neither a client nor a proxy
 * for them. It only looks for a class by name, which is why this one is public. The endpoints of instances and containers are asked by other code of the SDK, always directly.
 */
public final class StsTransport implements SdkHttpService {
    /** The system property that must have {@link #NAME} before the SDK makes its first synchronous client. A connection with a proxy sets it. */
    public static final String PROPERTY = "software.amazon.awssdk.http.service.impl";

    public static final String NAME = "io.tidemark.sinks.s3.StsTransport";

    /** The chain makes its clients on the thread that asks it for credentials. */
    private static final ThreadLocal<HttpProxy> PROXY = new ThreadLocal<>();

    /** Names this class to the SDK, which chooses once in a process. */
    static void install() {
        HttpProxy.allowPasswords();
        System.getProperties().putIfAbsent(PROPERTY, NAME);
    }

    /** @param proxy for the clients that are made during the work; null for the SDK's own choice */
    static <T> T through(@Nullable HttpProxy proxy, Supplier<T> work) {
        if (proxy == null) {
            return work.get();
        }
        PROXY.set(proxy);
        try {
            return work.get();
        } finally {
            PROXY.remove();
        }
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        HttpProxy proxy = PROXY.get();
        return proxy == null ? UrlConnectionHttpClient.builder() : new Proxied(proxy);
    }

    private record Proxied(HttpProxy proxy) implements SdkHttpClient.Builder<Proxied> {
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return UrlConnectionHttpClient.create(target -> {
                try {
                    return proxy.open(target);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
