package io.tidemark.pipeline.keys.vault;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The address of a KV store, and everything that is needed to use it.
 *
 * @param address scheme, host and optionally a port. http is allowed only for this host itself
 * @param mount of the KV store, without slashes at its ends
 * @param tokenFile read before each request. Other users must not be able to read it
 * @param namespace null for none
 * @param trust a PEM file of certificates; null for those that Java trusts
 * @param deadline of one request, with the time to connect
 * @param dataDirectory of the PostgreSQL server that owns the token file; null for a file of Tidemark's own
 */
public record VaultPlace(
        URI address,
        String mount,
        Path tokenFile,
        @Nullable String namespace,
        @Nullable Path trust,
        Duration deadline,
        @Nullable Path dataDirectory) {
    public VaultPlace(
            URI address,
            String mount,
            Path tokenFile,
            @Nullable String namespace,
            @Nullable Path trust,
            Duration deadline) {
        this(address, mount, tokenFile, namespace, trust, deadline, null);
    }

    String host() {
        String host = address.getHost();
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    int port() {
        return address.getPort() >= 0 ? address.getPort() : isTls() ? 443 : 80;
    }

    boolean isTls() {
        return address.getScheme().equals("https");
    }

    /** Returns host and port, for messages and for the HTTP field {@code Host}. */
    String authority() {
        return address.getHost() + ":" + port();
    }
}
