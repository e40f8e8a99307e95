package io.tidemark.kmip.client;

import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.tls.CertificateFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one new connection showed, step by step.
 *
 * @param address the address of the host that was connected to
 * @param resolve the time to resolve the host's name
 * @param connect the time to open the TCP connection
 * @param handshake the time of the TLS handshake
 * @param firstAnswer the time from the first request, Discover Versions, to its answer
 * @param tlsVersion for example {@code TLSv1.3}
 * @param serverCertificates the server's certificate first, then those of its authorities
 * @param clientCertificate our certificate; null if we have none. TLS does not tell whether the server asked for it
 * @param versions the KMIP versions that the server lists, in its order; empty if this client may not ask for them
 */
public record HostReport(
        KmipHost host,
        String address,
        Duration resolve,
        Duration connect,
        Duration handshake,
        Duration firstAnswer,
        String tlsVersion,
        String cipherSuite,
        List<CertificateFacts> serverCertificates,
        @Nullable CertificateFacts clientCertificate,
        List<ProtocolVersion> versions) {
    public HostReport {
        serverCertificates = List.copyOf(serverCertificates);
        versions = List.copyOf(versions);
    }
}
