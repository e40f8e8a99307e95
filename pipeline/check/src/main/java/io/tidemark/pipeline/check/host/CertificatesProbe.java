package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultReport;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Flux;

/**
 * Checks whether each host of a key server answers, and how long the certificates of the server, of Tidemark and of the trusted
 * authorities are still valid. An expired certificate stops archiving. For Vault, it checks the server's certificate and
 * Tidemark's token. */
public record CertificatesProbe(List<KmipService> services, List<VaultKeyProvider> vaults, Clock clock)
        implements Probe {
    static final Duration SOON = Duration.ofDays(30);

    /** A token is usually renewed when a third of its lifetime is left. If less than a quarter is left, nothing renews it. */
    private static final int PARTS_OF_A_TOKENS_TIME = 4;

    @Override
    public void examine(ProbeReport report) {
        services.forEach(service -> report.attempt(() -> ofService(report, service)));
        vaults.forEach(vault ->
                report.attempt(() -> ofVault(report, "provider \"" + vault.name() + "\": ", await(vault.examine()))));
    }

    private void ofVault(ProbeReport report, String where, VaultReport vault) {
        ofServer(report, where, vault.serverCertificates(), "");
        report.add(ofToken(report.probe(), where + "our token ", vault.token()));
    }

    /** @param more is added to the finding if all certificates are good */
    private void ofServer(ProbeReport report, String where, List<CertificateFacts> chain, String more) {
        chain.forEach(facts -> warnIfExpiring(report, where + "the server's certificate ", facts));
        if (!chain.isEmpty() && chain.stream().noneMatch(this::isExpiring)) {
            report.ok(where + "the server's certificate is valid for " + days(chain.get(0)) + more);
        }
    }

    private static Finding ofToken(String probe, String ours, VaultReport.Token token) {
        if (token instanceof VaultReport.Unknown unknown) {
            return Finding.skipped(
                    probe,
                    ours + "is not allowed to report how long it is valid: " + unknown.why(),
                    "let its policy allow read on auth/token/lookup-self, as Vault's default policy does; if no key can be fetched either, it has expired");
        }
        if (!(token instanceof VaultReport.Expiring expiring)) {
            return Finding.ok(probe, ours + "does not expire");
        }
        Duration late = Duration.ofSeconds(expiring.whole().toSeconds() / PARTS_OF_A_TOKENS_TIME);
        Duration soon = late.compareTo(SOON) < 0 ? late : SOON;
        return expiring.left().compareTo(soon) < 0
                ? Finding.warning(
                        probe,
                        ours + "expires in " + words(expiring.left()) + ", and nobody has renewed it",
                        "run `vault token renew`, or put another token into its file, which is read for each request; is the agent that should renew it running?")
                : Finding.ok(probe, ours + "is valid for " + words(expiring.left()));
    }

    private static String words(Duration left) {
        if (left.toDays() > 1) {
            return left.toDays() + " days";
        }
        return left.toHours() > 1 ? left.toHours() + " hours" : left.toMinutes() + " min";
    }

    private void ofService(ProbeReport report, KmipService service) {
        String provider = "provider \"" + service.provider() + "\"";
        awaitEach(Flux.from(service.ours()), facts -> warnIfExpiring(report, provider + ": our certificate ", facts));
        awaitEach(
                Flux.from(service.trusted()),
                facts -> warnIfExpiring(report, provider + ": the certificate of the authority ", facts));
        service.hosts().forEach(host -> ofHost(report, provider + ", " + host + ": ", service, host));
    }

    /**
     * A host that does not answer is only a warning if the service has other hosts. If no host can give a key, the probe for
     * keys reports it.
     */
    private void ofHost(ProbeReport report, String where, KmipService service, KmipHost host) {
        try {
            HostReport found = await(service.examine(host));
            CertificateFacts ours = found.clientCertificate();
            ofServer(
                    report,
                    where,
                    found.serverCertificates(),
                    ours == null ? "; we show none" : ", ours for " + days(ours));
        } catch (RuntimeException failure) {
            Finding failed = Finding.failed(report.probe(), where, failure);
            report.add(service.hosts().size() > 1 ? failed.asWarning() : failed);
        }
    }

    private void warnIfExpiring(ProbeReport report, String whose, CertificateFacts facts) {
        if (isExpiring(facts)) {
            report.about(Verdict.WARN, Concern.CERTIFICATE_EXPIRES, "")
                    .warn(
                            whose + facts.shown() + " "
                                    + (facts.left(clock.instant()).isNegative()
                                            ? "expired at " + facts.notAfter()
                                            : "expires in " + days(facts)),
                            "renew it before it expires: changed files are read again, so no restart is needed");
        }
    }

    private boolean isExpiring(CertificateFacts facts) {
        return facts.left(clock.instant()).compareTo(SOON) < 0;
    }

    private String days(CertificateFacts facts) {
        long days = facts.left(clock.instant()).toDays();
        return days + (days == 1 ? " day" : " days");
    }
}
