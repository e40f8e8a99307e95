package io.tidemark.pipeline.check.host;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultReport;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks whether each host of a key server answers, and how long the certificates of the server, of Tidemark and of the trusted
 * authorities are still valid. An expired certificate stops archiving. For Vault, it checks the server's certificate and
 * Tidemark's token.
 */
public final class CertificatesProbe implements Probe.Independent {
    private static final Duration SOON = Duration.ofDays(30);

    /** A token is usually renewed when a third of its lifetime is left. If less than a quarter is left, nothing renews it. */
    private static final int PARTS_OF_A_TOKENS_TIME = 4;

    private final List<KmipService> services;
    private final List<VaultKeyProvider> vaults;
    private final Clock clock;

    public CertificatesProbe(List<KmipService> services, List<VaultKeyProvider> vaults, Clock clock) {
        this.services = List.copyOf(services);
        this.vaults = List.copyOf(vaults);
        this.clock = clock;
    }

    @Override
    public String name() {
        return "certificates";
    }

    @Override
    public Flux<Finding> findings() {
        return Flux.fromIterable(services)
                .transform(inTurn(this::ofService, 1))
                .concatWith(Flux.fromIterable(vaults).transform(inTurn(this::ofVault, 1)));
    }

    private Flux<Finding> ofVault(VaultKeyProvider vault) {
        String where = "provider \"" + vault.name() + "\": ";
        return vault.examine()
                .flatMapIterable(report -> ofReport(where, report))
                .onErrorResume(failure -> Mono.just(Finding.failed(name(), failure)));
    }

    private List<Finding> ofReport(String where, VaultReport report) {
        List<Finding> found = new ArrayList<>();
        for (CertificateFacts facts : report.serverCertificates()) {
            found.addAll(expiring(where + "the server's certificate ", facts));
        }
        if (found.isEmpty() && !report.serverCertificates().isEmpty()) {
            found.add(Finding.ok(
                    name(),
                    where + "the server's certificate is good for "
                            + days(report.serverCertificates().get(0))));
        }
        found.add(ofToken(where + "our token ", report.token()));
        return found;
    }

    private Finding ofToken(String ours, VaultReport.Token token) {
        if (token instanceof VaultReport.Unknown unknown) {
            return Finding.skipped(
                    name(),
                    ours + "may not say how long it is good: " + unknown.why(),
                    "let its policy allow read on auth/token/lookup-self, as Vault's default policy does; where no key"
                            + " comes either, it has expired");
        }
        if (!(token instanceof VaultReport.Expiring expiring)) {
            return Finding.ok(name(), ours + "does not expire");
        }
        Duration late = Duration.ofSeconds(expiring.whole().toSeconds() / PARTS_OF_A_TOKENS_TIME);
        Duration soon = late.compareTo(SOON) < 0 ? late : SOON;
        return expiring.left().compareTo(soon) < 0
                ? Finding.warning(
                        name(),
                        ours + "expires in " + words(expiring.left()) + ", and nobody has renewed it",
                        "run `vault token renew`, or put another token into its file, which is read for each request; does"
                                + " the agent run that should renew it?")
                : Finding.ok(name(), ours + "is good for " + words(expiring.left()));
    }

    private static String words(Duration left) {
        if (left.toDays() > 1) {
            return left.toDays() + " days";
        }
        return left.toHours() > 1 ? left.toHours() + " hours" : left.toMinutes() + " min";
    }

    private Flux<Finding> ofService(KmipService service) {
        String provider = "provider \"" + service.provider() + "\"";
        Flux<Finding> ours = Flux.concat(
                        service.ours().map(facts -> expiring(provider + ": our certificate ", facts)),
                        service.trusted()
                                .map(facts -> expiring(provider + ": the certificate of the authority ", facts)))
                .concatMapIterable(found -> found, 1);
        Flux<Finding> theirs = Flux.fromIterable(service.hosts())
                .transform(inTurn(host -> ofHost(provider + ", " + host + ": ", service, host), 1));
        return ours.concatWith(theirs).onErrorResume(failure -> Mono.just(Finding.failed(name(), failure)));
    }

    /**
     * A host that does not answer is only a warning if the service has other hosts. If no host can give a key, the probe for
     * keys reports it.
     */
    private Flux<Finding> ofHost(String where, KmipService service, KmipHost host) {
        return service.examine(host)
                .flatMapIterable(report -> ofReport(where, report))
                .onErrorResume(failure -> {
                    Finding failed = Finding.failed(name(), where, failure);
                    return Flux.just(service.hosts().size() > 1 ? failed.asWarning() : failed);
                });
    }

    private List<Finding> ofReport(String where, HostReport report) {
        List<Finding> found = new ArrayList<>();
        for (CertificateFacts facts : report.serverCertificates()) {
            found.addAll(expiring(where + "the server's certificate ", facts));
        }
        if (found.isEmpty()) {
            CertificateFacts ours = report.clientCertificate();
            found.add(Finding.ok(
                    name(),
                    where + "the server's certificate is good for "
                            + days(report.serverCertificates().get(0))
                            + (ours == null ? "; we show none" : ", ours for " + days(ours))));
        }
        return found;
    }

    private List<Finding> expiring(String whose, CertificateFacts facts) {
        Duration left = facts.left(now());
        if (left.compareTo(SOON) >= 0) {
            return List.of();
        }
        return List.of(Finding.warning(
                name(),
                whose + facts.shown() + " "
                        + (left.isNegative() ? "expired at " + facts.notAfter() : "expires in " + days(facts)),
                "renew it in time: files that change are read again, nothing has to be restarted"));
    }

    private String days(CertificateFacts facts) {
        long days = facts.left(now()).toDays();
        return days + (days == 1 ? " day" : " days");
    }

    private Instant now() {
        return clock.instant();
    }
}
