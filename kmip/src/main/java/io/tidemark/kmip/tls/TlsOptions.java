package io.tidemark.kmip.tls;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Options for TLS with one server.
 *
 * @param serverName the name that the server's certificate must have; null for the name of the host
 * @param protocols {@code TLSv1.3}, {@code TLSv1.2} or both
 * @param ciphers cipher suites by their IANA names; empty for Netty's list. PyKMIP with an RSA certificate accepts none of that
 *     list. Give it an EC certificate, because Java 24 and later have switched off the suites that it offers for RSA
 * @param handshakeTimeout more than 10 s does not help with PyKMIP, which gives up then
 */
public record TlsOptions(
        @Nullable String serverName, List<String> protocols, List<String> ciphers, Duration handshakeTimeout) {
    private static final Set<String> KNOWN_PROTOCOLS = Set.of("TLSv1.3", "TLSv1.2");

    /** TLS 1.3 and 1.2, Netty's cipher suites, the name of the host, 10 s for a handshake. */
    public static final TlsOptions STANDARD =
            new TlsOptions(null, List.of("TLSv1.3", "TLSv1.2"), List.of(), Duration.ofSeconds(10));

    /** @throws IllegalArgumentException for a protocol below TLS 1.2, or a cipher suite without encryption or authentication */
    public TlsOptions {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
        if (protocols.isEmpty() || !KNOWN_PROTOCOLS.containsAll(protocols)) {
            throw new IllegalArgumentException("TLS protocols " + protocols + ", expected some of " + KNOWN_PROTOCOLS);
        }
        for (String cipher : ciphers) {
            String name = cipher.toUpperCase(Locale.ROOT);
            if (name.contains("_ANON_") || name.contains("_NULL_") || name.contains("_EXPORT_")) {
                throw new IllegalArgumentException("cipher suite " + cipher + " protects nothing");
            }
        }
        if (handshakeTimeout.isNegative() || handshakeTimeout.isZero()) {
            throw new IllegalArgumentException("a handshake timeout of " + handshakeTimeout);
        }
    }

    public TlsOptions withServerName(String name) {
        return new TlsOptions(name, protocols, ciphers, handshakeTimeout);
    }

    public TlsOptions withProtocols(List<String> names) {
        return new TlsOptions(serverName, names, ciphers, handshakeTimeout);
    }

    public TlsOptions withCiphers(List<String> names) {
        return new TlsOptions(serverName, protocols, names, handshakeTimeout);
    }

    public TlsOptions withHandshakeTimeout(Duration timeout) {
        return new TlsOptions(serverName, protocols, ciphers, timeout);
    }
}
