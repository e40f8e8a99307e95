package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Flux;

/**
 * Checks whether each host of a key server answers, and how long the certificates of the server, of Tidemark and of the trusted
 * authorities are still valid, and Tidemark's token. An expired certificate stops archiving.
 */
public record CertificatesProbe(List<ExaminedServer> servers, Clock clock) implements Probe {
    static final Duration SOON = Duration.ofDays(30);

    /** A token is usually renewed when a third of its lifetime is left. If less than a quarter is left, nothing renews it. */
    private static final int PARTS_OF_A_TOKENS_TIME = 4;

    @Override
    public void examine(ProbeReport report) {
        servers.forEach(server -> report.attempt(() -> ofService(report, server)));
    }

    /** @param more is added to the finding if all certificates are good */
    private void ofServer(ProbeReport report, String where, List<CertificateFacts> chain, String more) {
        chain.forEach(facts -> warnIfExpiring(report, where + "the server's certificate ", facts));
        if (!chain.isEmpty() && chain.stream().noneMatch(this::isExpiring)) {
            report.ok(where + "the server's certificate is valid for " + days(chain.get(0)) + more);
        }
    }

    private static Finding ofToken(String probe, String ours, ExaminedServer.Token token) {
        if (token instanceof ExaminedServer.Unknown unknown) {
            return Finding.skipped(
                    probe, ours + "is not allowed to report how long it is valid: " + unknown.why(), unknown.hint());
        }
        if (!(token instanceof ExaminedServer.Expiring expiring)) {
            return Finding.ok(probe, ours + "does not expire");
        }
        Duration late = Duration.ofSeconds(expiring.whole().toSeconds() / PARTS_OF_A_TOKENS_TIME);
        Duration soon = late.compareTo(SOON) < 0 ? late : SOON;
        return expiring.left().compareTo(soon) < 0
                ? Finding.warning(
                        probe,
                        ours + "expires in " + words(expiring.left()) + ", and nobody has renewed it",
                        expiring.hint())
                : Finding.ok(probe, ours + "is valid for " + words(expiring.left()));
    }

    private static String words(Duration left) {
        if (left.toDays() > 1) {
            return left.toDays() + " days";
        }
        return left.toHours() > 1 ? left.toHours() + " hours" : left.toMinutes() + " min";
    }

    private void ofService(ProbeReport report, ExaminedServer service) {
        String provider = "provider \"" + service.provider() + "\"";
        awaitEach(Flux.from(service.ours()), facts -> warnIfExpiring(report, provider + ": our certificate ", facts));
        awaitEach(
                Flux.from(service.trusted()),
                facts -> warnIfExpiring(report, provider + ": the certificate of the authority ", facts));
        List<ExaminedServer.Host> hosts = service.examinedHosts();
        hosts.forEach(host -> ofHost(report, provider, host, hosts.size() > 1));
    }

    /**
     * A host that does not answer is only a warning if the service has other hosts. If no host can give a key, the probe for
     * keys reports it.
     */
    private void ofHost(ProbeReport report, String provider, ExaminedServer.Host host, boolean hasOthers) {
        String where = provider + (host.address() == null ? "" : ", " + host.address()) + ": ";
        try {
            ExaminedServer.Report found = await(host.report());
            CertificateFacts ours = found.ours();
            ExaminedServer.Token token = found.token();
            String without = token == null ? "; we show none" : "";
            ofServer(report, where, found.serverCertificates(), ours == null ? without : ", ours for " + days(ours));
            if (token != null) {
                report.add(ofToken(report.probe(), where + "our token ", token));
            }
        } catch (RuntimeException failure) {
            Finding failed = Finding.failed(report.probe(), host.address() == null ? "" : where, failure);
            report.add(hasOthers ? failed.asWarning() : failed);
        }
    }

    private void warnIfExpiring(ProbeReport report, String whose, CertificateFacts facts) {
        if (isExpiring(facts)) {
            report.about(Verdict.WARN, Concern.CERTIFICATE_EXPIRES, "")
                    .warn(
                            whose + facts.shown() + " "
                                    + (facts.left(clock.instant()).isNegative()
                                            ? "expired at " + HostTime.exact(facts.notAfter())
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
