package io.tidemark.pipeline.base.config;

import io.tidemark.sinks.proxy.DirectHosts;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code proxy.*}.
 *
 * @param user null if the proxy asks for no login; then {@code password} is null too
 * @param exceptions each as {@link DirectHosts#parse} reads it
 */
public record ProxySettings(
        URI url, @Nullable String user, @Nullable SecretReference password, List<String> exceptions) {
    public ProxySettings {
        exceptions = List.copyOf(exceptions);
    }

    /** Returns the proxy with its password. Blocks if that is in a file, and fails as {@link SecretReference#read} does. */
    public HttpProxy read(Map<String, String> environment) {
        HttpProxy.Login login = user == null || password == null
                ? null
                : new HttpProxy.Login(user, new String(password.read("proxy.password", environment)));
        return new HttpProxy(
                url.getHost(),
                url.getPort(),
                login,
                exceptions.stream()
                        .map(text -> DirectHosts.parse(text).orElseThrow())
                        .toList());
    }
}
