package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.KmipClient;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsSource;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One key service, which may have several hosts, as {@link KmipKeyProvider} uses it. Failures are {@code KmipException}.
 * Commands and checks use {@link KmipService}.
 */
final class KmipAccess {
    private final KmipServerSettings settings;
    private final ClientFiles files;
    private final TlsSource tls;
    private final Supplier<KmipClient> client;
    private final Scheduler reading;

    /** @param client created when it is first needed */
    KmipAccess(
            KmipServerSettings settings,
            ClientFiles files,
            TlsSource tls,
            Supplier<KmipClient> client,
            Scheduler reading) {
        this.settings = settings;
        this.files = files;
        this.tls = tls;
        this.client = client;
        this.reading = reading;
    }

    KmipServerSettings settings() {
        return settings;
    }

    /** Checks the files of our certificate. To be done before each operation. Fails as {@link ClientFiles#requirePrivate}. */
    Mono<Void> ready() {
        return Mono.<Void>fromRunnable(files::requirePrivate).subscribeOn(reading);
    }

    /** Begins to read the files for TLS, and returns at once. The next request meets the same failure, and reports it. */
    void prepare() {
        var unused = ready().then(tls.current()).onErrorComplete().subscribe();
    }

    /** Sends a request. Fails with {@link KmipException}. */
    <A> Mono<A> ask(RequestPayload<A> payload) {
        return Mono.defer(() -> client.get().ask(payload));
    }

    <A> Mono<A> ask(RequestPayload<A> payload, ProtocolVersion version) {
        return Mono.defer(() -> client.get().ask(payload, version));
    }

    /** Returns the common name in our certificate, for messages. For most servers it is the owner of the keys. */
    Mono<String> whoAsks() {
        // This does not read the files, because it may be needed after the time limit.
        return Mono.fromSupplier(() -> tls.latest()
                .flatMap(KmipTls::clientCertificate)
                .map(CertificateFacts::commonName)
                .map(KmipException::quoted)
                .orElse("nobody"));
    }

    /** Returns the hosts for messages, for example {@code kms1.example.com:5696, kms2.example.com}. */
    String hosts() {
        return settings.hosts().stream().map(KmipHost::toString).collect(Collectors.joining(", "));
    }
}
