package io.tidemark.pipeline.keys.server;

import io.tidemark.kmip.tls.CertificateFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A key server as {@code check} and the daemon's metrics see it: everything about it that can expire. Failures are {@code KeysFailed}. */
public interface ExaminedServer {
    /** Returns the name in the configuration. */
    String provider();

    List<Host> examinedHosts();

    /** Returns whether the reports have a token. The daemon asks such a server more often. */
    boolean hasToken();

    /** Emits the facts of our own certificate, if we have one. */
    default Mono<CertificateFacts> ours() {
        return Mono.empty();
    }

    /** Emits the facts of the authorities whose end counts. */
    default Flux<CertificateFacts> trusted() {
        return Flux.empty();
    }

    /**
     * @param address null if the failures of this kind of server name its only address themselves
     * @param report makes a new connection for each subscription
     */
    record Host(@Nullable String address, Mono<Report> report) {}

    /**
     * @param serverCertificates the server's own first; none without TLS
     * @param ours the certificate that we have shown; null for none
     * @param token null if the server uses none
     */
    record Report(
            List<CertificateFacts> serverCertificates,
            @Nullable CertificateFacts ours,
            @Nullable Token token) {}

    /** How long our token is valid. */
    sealed interface Token {}

    /** The token never expires, for example a root token. */
    record Lasting() implements Token {}

    /**
     * @param whole the token's full lifetime, which each renewal gives again
     * @param hint says how to renew it
     */
    record Expiring(Duration left, Duration whole, String hint) implements Token {}

    /** @param why the server's text and status */
    record Unknown(String why, String hint) implements Token {}
}
