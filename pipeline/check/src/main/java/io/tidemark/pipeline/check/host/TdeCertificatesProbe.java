package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.ProviderCertificates;
import io.tidemark.pipeline.keys.tde.TdeCertificates;
import java.time.Clock;
import java.time.Duration;
import reactor.core.publisher.Flux;

/** Checks how long the certificates of pg_tde's own key providers are still valid. Without them the server does not start. */
public record TdeCertificatesProbe(Flux<TdeCertificates.OfProvider> providers, Clock clock) implements Probe {
    @Override
    public void examine(ProbeReport report) {
        // If the key files cannot be read, the probe of the data directory says so.
        awaitEach(
                providers.onErrorComplete(TidemarkException.class),
                provider -> provider.certificates().forEach(found -> judge(report, provider.provider(), found)));
    }

    private void judge(ProbeReport report, String provider, ProviderCertificates.Found found) {
        String which = "pg_tde's provider \"" + provider + "\": the " + found.role() + " (" + found.place() + ") ";
        CertificateFacts facts = found.facts();
        if (facts == null) {
            report.warn(
                    which + "cannot be read: " + found.problem(),
                    "the server reads this file when it starts; run check as the server's operating system user");
            return;
        }
        Duration left = facts.left(clock.instant());
        if (left.compareTo(CertificatesProbe.SOON) >= 0) {
            report.ok(which + "is valid for " + Plural.of(left.toDays(), "day"));
            return;
        }
        report.about(Verdict.WARN, Concern.CERTIFICATE_EXPIRES, "")
                .warn(
                        which
                                + (left.isNegative()
                                        ? "expired at " + HostTime.exact(facts.notAfter())
                                                + ": the server may not start again"
                                        : "expires in " + Plural.of(left.toDays(), "day")
                                                + ": after that the server may not start again"),
                        found.role() == ProviderCertificates.Role.SERVER
                                ? "ask the key server's operator to renew it"
                                : "put the renewed certificate into the same file on each node, or name a new file with"
                                        + " pg_tde_change_global_key_provider_… or pg_tde_change_database_key_provider_…");
    }
}
