package io.tidemark.pipeline.keys.vault;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
 * @param nodes the addresses to which the server may redirect
 */
public record VaultPlace(
        URI address,
        String mount,
        Path tokenFile,
        @Nullable String namespace,
        @Nullable Path trust,
        Duration deadline,
        @Nullable Path dataDirectory,
        List<URI> nodes) {
    /** The time limit for a request, the same as in pg_tde. */
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    public static VaultPlace of(VaultSettings settings) {
        return new VaultPlace(
                settings.address(),
                settings.mount(),
                settings.tokenFile(),
                settings.namespace(),
                settings.trust(),
                DEADLINE,
                settings.dataDirectory(),
                settings.nodes());
    }

    /** Returns the same store at the node that a redirect names; empty unless that is one of the known nodes, over TLS. */
    Optional<VaultPlace> redirectedTo(String location) {
        try {
            VaultPlace named = at(new URI(location));
            return named.address.getHost() == null || !"https".equals(named.address.getScheme())
                    ? Optional.empty()
                    : nodes.stream()
                            .map(this::at)
                            .filter(node -> node.isTls() && node.authority().equalsIgnoreCase(named.authority()))
                            .findFirst();
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
    }

    private VaultPlace at(URI node) {
        return new VaultPlace(node, mount, tokenFile, namespace, trust, deadline, dataDirectory, List.of());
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
