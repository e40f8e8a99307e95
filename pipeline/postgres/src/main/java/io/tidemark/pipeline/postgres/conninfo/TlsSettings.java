package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.kmip.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How TLS is used. The files are read when a connection is made.
 *
 * @param roots PEM file of trusted certificates; null for the system's
 * @param certificate PEM file of the client's certificate chain; null for none
 * @param key PEM file of its private key
 * @param keyPassword decrypts the private key, if necessary
 * @param protocols names as in Java, for example {@code TLSv1.3}
 */
public record TlsSettings(
        SslMode mode,
        @Nullable Path roots,
        @Nullable Path certificate,
        @Nullable Path key,
        TlsFiles.Password keyPassword,
        Negotiation negotiation,
        ServerName serverName,
        List<String> protocols) {

    /** How TLS begins. */
    public enum Negotiation {
        /** The client first asks in PostgreSQL's own protocol whether the server has TLS. */
        POSTGRES,
        /** TLS begins at once. PostgreSQL 17 and later support this. */
        DIRECT
    }

    /** Whether the host's name is sent unencrypted, for proxies that choose the server by it. */
    public enum ServerName {
        SENT,
        NOT_SENT
    }

    public TlsSettings {
        protocols = List.copyOf(protocols);
    }
}
