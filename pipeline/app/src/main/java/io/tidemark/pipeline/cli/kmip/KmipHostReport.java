package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.message.operation.Query;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.tools.kmip.ServerDiagnosis.Found;
import io.tidemark.pipeline.tools.kmip.ServerDiagnosis.Host;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result for one host, as {@code kmip query --json} prints it. */
record KmipHostReport(
        String host,
        boolean usable,
        @Nullable Certificate ourCertificate,
        @Json.Inline @Nullable Server server,
        @Json.IfPresent @Nullable Failure error) {
    record Server(
            String address,
            String version,
            List<String> versions,
            String vendor,
            String serverName,
            String serverVersion,
            List<String> operations,
            List<String> objectTypes,
            String tlsVersion,
            String cipherSuite,
            List<Certificate> serverCertificates,
            Times milliseconds) {}

    record Times(double resolve, double connect, double handshake, double firstAnswer) {}

    record Certificate(
            String subject,
            String commonName,
            String issuer,
            String serialNumber,
            String notBefore,
            String notAfter,
            long daysLeft,
            List<String> names,
            List<String> usages) {}

    record Failure(
            String code,
            @Nullable String check,
            String operation,
            @Nullable String message,
            String hint) {}

    static KmipHostReport of(Host host, Instant now) {
        Found found = host.found();
        KmipException failure = host.failure();
        String check = failure instanceof KmipException.TlsRefused refused ? EnumWord.of(refused.check()) : null;
        return new KmipHostReport(
                host.host().toString(),
                found != null,
                host.ours() == null ? null : certificate(host.ours(), now),
                found == null ? null : server(found, now),
                failure == null
                        ? null
                        : new Failure(failure.code(), check, failure.operation(), failure.getMessage(), host.hint()));
    }

    private static Server server(Found found, Instant now) {
        HostReport report = found.report();
        Query.Answer answer = found.answer();
        return new Server(
                report.address(),
                found.version().toString(),
                report.versions().stream().map(Object::toString).toList(),
                answer.vendor(),
                answer.serverName(),
                answer.serverVersion(),
                answer.operations().stream().map(Object::toString).toList(),
                answer.objectTypes().stream().map(EnumWord::of).toList(),
                report.tlsVersion(),
                report.cipherSuite(),
                report.serverCertificates().stream()
                        .map(facts -> certificate(facts, now))
                        .toList(),
                new Times(
                        millis(report.resolve()),
                        millis(report.connect()),
                        millis(report.handshake()),
                        millis(report.firstAnswer())));
    }

    private static double millis(Duration time) {
        return time.toNanos() / 1e6;
    }

    private static Certificate certificate(CertificateFacts facts, Instant now) {
        return new Certificate(
                facts.subject(),
                facts.commonName(),
                facts.issuer(),
                facts.serialNumber(),
                facts.notBefore().toString(),
                facts.notAfter().toString(),
                facts.left(now).toDays(),
                facts.names(),
                facts.usages());
    }
}
