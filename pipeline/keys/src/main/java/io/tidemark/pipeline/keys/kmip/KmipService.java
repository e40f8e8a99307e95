package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.client.KmipClient;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsSource;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One key service, as commands and checks use it: all its hosts together, or a single one. Failures are {@code KeysFailed},
 * except in {@link #look}.
 */
public final class KmipService implements ExaminedServer {
    private final KmipServerSettings settings;
    private final KmipClients clients;
    private final TlsSource tls;
    private final Mono<Void> allowed;
    private final Mono<KmipClient> all;

    /**
     * @param clients creates and closes clients
     * @param files checks the permissions of secret files
     */
    public KmipService(KmipServerSettings settings, KmipClients clients, Scheduler files) {
        this.settings = settings;
        this.clients = clients;
        this.tls = clients.tls(settings);
        Mono<Void> checking =
                Mono.<Void>fromRunnable(() -> clients.requirePrivate(settings)).subscribeOn(files);
        this.allowed = clients.inTime(settings, checking).cache();
        this.all = allowed.then(Mono.fromCallable(() -> clients.client(settings, tls)))
                .cache();
    }

    @Override
    public String provider() {
        return settings.name();
    }

    public List<KmipHost> hosts() {
        return settings.hosts();
    }

    /** Returns what the user can do about a failure of this service. */
    public String hint(KmipException failure) {
        return KmipFailure.hint(failure, settings);
    }

    private KeysFailed keysFailed(KmipException failure) {
        return KmipFailure.keysFailed(failure, hint(failure));
    }

    /** Sends a request in the KMIP version that suits it. */
    public <A> Mono<A> ask(RequestPayload<A> payload) {
        return all.flatMap(client -> client.ask(payload)).onErrorMap(KmipException.class, this::keysFailed);
    }

    public <A> Mono<A> ask(RequestPayload<A> payload, ProtocolVersion version) {
        return all.flatMap(client -> client.ask(payload, version)).onErrorMap(KmipException.class, this::keysFailed);
    }

    /** Connects to one host and sends a request. Fails with {@code KmipException}, so that a report can show the details. */
    public <A> Mono<Seen<A>> look(KmipHost host, RequestPayload<A> payload) {
        return clients.briefly(
                settings.withHosts(List.of(host)),
                tls,
                one -> one.examine(host)
                        .flatMap(report -> one.version()
                                .flatMap(version ->
                                        one.ask(payload, version).map(answer -> new Seen<>(report, version, answer)))));
    }

    /** @param version the version in which requests are sent */
    public record Seen<A>(HostReport report, ProtocolVersion version, A answer) {}

    /** Returns what a new connection to one host shows. */
    public Mono<HostReport> examine(KmipHost host) {
        return allowed.then(clients.briefly(settings, tls, client -> client.examine(host)))
                .onErrorMap(KmipException.class, this::keysFailed);
    }

    @Override
    public List<Host> examinedHosts() {
        return hosts().stream()
                .map(host -> new Host(
                        host.toString(),
                        examine(host)
                                .map(seen -> new Report(seen.serverCertificates(), seen.clientCertificate(), null))))
                .toList();
    }

    @Override
    public boolean hasToken() {
        return false;
    }

    @Override
    public Mono<CertificateFacts> ours() {
        return files().map(KmipTls::clientCertificate).flatMap(Mono::justOrEmpty);
    }

    @Override
    public Flux<CertificateFacts> trusted() {
        return files().flatMapIterable(KmipTls::trustAnchors);
    }

    private Mono<KmipTls> files() {
        return allowed.then(clients.inTime(settings, tls.current())).onErrorMap(KmipException.class, this::keysFailed);
    }

    /** Returns a description of the owner for whom the server is asked, for messages. */
    Mono<String> ourName() {
        return ours().map(CertificateFacts::commonName)
                .filter(name -> !name.isEmpty())
                .map(KmipException::quoted)
                .map(name -> "the owner " + name + ", which is our certificate's common name")
                .defaultIfEmpty("this client, whose certificate has no common name");
    }
}
