package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.daemon.metrics.Standing.Expiry;
import io.tidemark.pipeline.keys.ProviderCertificates;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.tde.TdeCertificates;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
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
        return expiries.remembered(() ->
                Flux.concat(expiries.ofKeyServers(expiries::certificates), expiries.ofBuckets(), expiries.ofPgTde()));
    }

    /** Does the same for tokens, which are renewed within minutes or hours. */
    static Flux<Expiry> ofTokens(Site site) {
        Expiries expiries = new Expiries(site);
        return expiries.remembered(() -> expiries.ofKeyServers(expiries::token));
    }

    private Flux<Expiry> remembered(Supplier<Flux<Expiry>> asking) {
        return Flux.defer(asking)
                .doOnNext(expiry -> known.put(expiry.what() + " " + expiry.name(), expiry))
                .thenMany(Flux.defer(() -> Flux.fromIterable(known.values())));
    }

    private Flux<Expiry> ofKeyServers(Function<ExaminedServer, Flux<Expiry>> expiring) {
        return Flux.fromIterable(site.keys().examined()).transform(inTurn(expiring::apply, 1));
    }

    private static Flux<ExaminedServer.Report> reports(ExaminedServer server) {
        return Flux.fromIterable(server.examinedHosts())
                .transform(inTurn(host -> host.report().onErrorComplete(), 1));
    }

    private Flux<Expiry> certificates(ExaminedServer server) {
        return Flux.concat(
                first(server.provider(), CLIENT, server.ours().flux()),
                first(server.provider(), AUTHORITY, server.trusted()),
                first(
                        server.provider(),
                        SERVER,
                        reports(server).flatMapIterable(ExaminedServer.Report::serverCertificates)));
    }

    /** Returns the certificate that expires first. */
    private static Flux<Expiry> first(String name, String what, Flux<CertificateFacts> certificates) {
        return certificates
                .map(CertificateFacts::notAfter)
                .reduce((a, b) -> a.isBefore(b) ? a : b)
                .map(end -> Expiry.certificate(what, name, end))
                .onErrorComplete()
                .flux();
    }

    private Flux<Expiry> token(ExaminedServer server) {
        if (!server.hasToken()) {
            return Flux.empty();
        }
        String provider = server.provider();
        return reports(server).mapNotNull(report -> {
            if (report.token() instanceof ExaminedServer.Lasting) {
                known.values()
                        .removeIf(old -> old.kind() == Expiry.Kind.TOKEN
                                && old.provider().equals(provider));
            }
            return report.token() instanceof ExaminedServer.Expiring token
                    ? Expiry.token(provider, clock.instant().plus(token.left()))
                    : null;
        });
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
                                .flatMapIterable(facts -> facts));
    }
}
