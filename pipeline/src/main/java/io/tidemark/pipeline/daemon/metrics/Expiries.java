package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.daemon.metrics.Standing.Expiry;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultReport;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out when certificates and tokens expire that the configuration needs. If a server cannot be reached, its last answer is
 * used: a certificate does not become valid for longer because its server is down.
 */
final class Expiries {
    private static final String CLIENT = "client certificate";
    private static final String SERVER = "server certificate";
    private static final String AUTHORITY = "authority";
    private static final String TOKEN = "token";

    private final CommandContext context;
    private final Clock clock;
    private final Map<String, Expiry> known = new ConcurrentHashMap<>();

    private Expiries(CommandContext context) {
        this.context = context;
        this.clock = context.clock();
    }

    /** Asks all servers and files at each subscription, one after the other. Never fails. */
    static Flux<Expiry> of(CommandContext context) {
        Expiries expiries = new Expiries(context);
        return Flux.defer(() -> Flux.concat(expiries.ofKmip(), expiries.ofVault(), expiries.ofBuckets()))
                .doOnNext(expiry -> expiries.known.put(expiry.what() + " " + expiry.name(), expiry))
                .thenMany(Flux.defer(() -> Flux.fromIterable(expiries.known.values())))
                .sort(Comparator.comparing(Expiry::until));
    }

    private Flux<Expiry> ofKmip() {
        return Flux.fromIterable(context.configuration().keys().providers().values())
                .ofType(KeyProviderSettings.InKmip.class)
                .map(context::kmip)
                .transform(inTurn(
                        service -> Flux.concat(
                                first(
                                        service,
                                        CLIENT,
                                        service.ours()
                                                .map(CertificateFacts::notAfter)
                                                .flux()),
                                first(service, AUTHORITY, service.trusted().map(CertificateFacts::notAfter)),
                                first(
                                        service,
                                        SERVER,
                                        Flux.fromIterable(service.hosts())
                                                .transform(inTurn(
                                                        host -> service.examine(host)
                                                                .flatMapIterable(report -> report.serverCertificates())
                                                                .map(CertificateFacts::notAfter)
                                                                .onErrorComplete(),
                                                        1)))),
                        1));
    }

    private static Flux<Expiry> first(KmipService service, String what, Flux<Instant> ends) {
        return first(service.provider(), what, ends);
    }

    /** Returns the certificate that expires first. */
    private static Flux<Expiry> first(String name, String what, Flux<Instant> ends) {
        return ends.reduce((a, b) -> a.isBefore(b) ? a : b)
                .map(end -> new Expiry(what, name, end))
                .onErrorComplete()
                .flux();
    }

    private Flux<Expiry> ofVault() {
        return Flux.defer(() -> Flux.fromIterable(context.keys().vaults()))
                .transform(inTurn(
                        vault -> vault.examine()
                                .flatMapMany(report -> ofReport(vault, report))
                                .onErrorComplete(),
                        1));
    }

    private Flux<Expiry> ofReport(VaultKeyProvider vault, VaultReport report) {
        Flux<Expiry> certificate = first(
                vault.name(),
                SERVER,
                Flux.fromIterable(report.serverCertificates()).map(CertificateFacts::notAfter));
        return report.token() instanceof VaultReport.Expiring token
                ? certificate.concatWithValues(
                        new Expiry(TOKEN, vault.name(), clock.instant().plus(token.left())))
                : certificate;
    }

    private Flux<Expiry> ofBuckets() {
        return Flux.fromIterable(context.configuration().repositories().values())
                .transform(inTurn(this::ofBucket, 1));
    }

    private Flux<Expiry> ofBucket(RepositorySettings repository) {
        Path trust = repository.place() instanceof RepositoryPlace.Bucket bucket
                ? bucket.s3().trust()
                : null;
        return trust == null
                ? Flux.empty()
                : first(
                        repository.name(),
                        AUTHORITY,
                        Mono.fromCallable(() -> TrustAnchors.read(trust, TlsFiles.Password.NONE)
                                        .facts())
                                .flatMapIterable(facts -> facts)
                                .map(CertificateFacts::notAfter));
    }
}
