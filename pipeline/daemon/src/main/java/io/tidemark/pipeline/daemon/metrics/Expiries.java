package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.daemon.metrics.Standing.Expiry;
import io.tidemark.pipeline.keys.ProviderCertificates;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.tde.TdeCertificates;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultReport;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out when certificates and tokens expire that the configuration or pg_tde needs. If a server cannot be reached, its last answer is
 * used: a certificate does not become valid for longer because its server is down.
 */
final class Expiries {
    private static final String CLIENT = "client certificate";
    private static final String SERVER = "server certificate";
    private static final String AUTHORITY = "authority";

    private final Site site;
    private final Clock clock;
    private final Map<String, Expiry> known = new ConcurrentHashMap<>();

    private Expiries(Site site) {
        this.site = site;
        this.clock = site.clock();
    }

    /** Returns the certificates. Asks all servers and files at each subscription, one after the other. Never fails. */
    static Flux<Expiry> of(Site site) {
        Expiries expiries = new Expiries(site);
        return expiries.remembered(() -> Flux.concat(
                expiries.ofKmip(), expiries.ofVault(expiries::certificate), expiries.ofBuckets(), expiries.ofPgTde()));
    }

    /** Does the same for Vault's tokens, which are renewed within minutes or hours. */
    static Flux<Expiry> ofTokens(Site site) {
        Expiries expiries = new Expiries(site);
        return expiries.remembered(() -> expiries.ofVault(expiries::token));
    }

    private Flux<Expiry> remembered(Supplier<Flux<Expiry>> asking) {
        return Flux.defer(asking)
                .doOnNext(expiry -> known.put(expiry.what() + " " + expiry.name(), expiry))
                .thenMany(Flux.defer(() -> Flux.fromIterable(known.values())));
    }

    private Flux<Expiry> ofKmip() {
        return Flux.fromIterable(site.keys().examined().kmip())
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
                .map(end -> Expiry.certificate(what, name, end))
                .onErrorComplete()
                .flux();
    }

    private Flux<Expiry> ofVault(BiFunction<VaultKeyProvider, VaultReport, Flux<Expiry>> expiring) {
        return Flux.defer(() -> Flux.fromIterable(site.keys().examined().vaults()))
                .transform(inTurn(
                        vault -> vault.examine()
                                .flatMapMany(report -> expiring.apply(vault, report))
                                .onErrorComplete(),
                        1));
    }

    private Flux<Expiry> certificate(VaultKeyProvider vault, VaultReport report) {
        return first(
                vault.name(),
                SERVER,
                Flux.fromIterable(report.serverCertificates()).map(CertificateFacts::notAfter));
    }

    private Flux<Expiry> token(VaultKeyProvider vault, VaultReport report) {
        if (report.token() instanceof VaultReport.Lasting) {
            known.values()
                    .removeIf(old ->
                            old.kind() == Expiry.Kind.TOKEN && old.provider().equals(vault.name()));
        }
        return report.token() instanceof VaultReport.Expiring token
                ? Flux.just(Expiry.token(vault.name(), clock.instant().plus(token.left())))
                : Flux.empty();
    }

    private Flux<Expiry> ofPgTde() {
        return Flux.fromIterable(site.configuration().clusters().values()).transform(inTurn(this::ofPgTde, 1));
    }

    /** Forgets the providers that pg_tde no longer uses, so that their alerts end. */
    private Flux<Expiry> ofPgTde(ClusterSettings cluster) {
        return site.tdeCertificates(cluster)
                .collectList()
                .flatMapIterable(providers -> {
                    Set<String> used = new HashSet<>();
                    List<Expiry> found = new ArrayList<>();
                    for (TdeCertificates.OfProvider provider : providers) {
                        String name = provider.provider();
                        for (ProviderCertificates.Found one : provider.certificates()) {
                            used.add(name);
                            CertificateFacts facts = one.facts();
                            if (facts != null) {
                                found.add(
                                        Expiry.ofPgTde(one.role().toString(), cluster.name(), name, facts.notAfter()));
                            }
                        }
                    }
                    known.values()
                            .removeIf(old -> cluster.name().equals(old.cluster()) && !used.contains(old.provider()));
                    return found;
                })
                .onErrorComplete();
    }

    private Flux<Expiry> ofBuckets() {
        return Flux.fromIterable(site.configuration().repositories().values()).transform(inTurn(this::ofBucket, 1));
    }

    private Flux<Expiry> ofBucket(RepositorySettings repository) {
        Path trust = repository.place().trust();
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
