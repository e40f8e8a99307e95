package io.tidemark.pipeline.check.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.kmip.KmipClients;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings.Waits;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The probe uses a clock that the test sets, while TLS itself uses the real time. */
@Tag("slow")
final class CertificatesProbeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final EventLoops loops = EventLoops.open(1);
    private final KmipClients servers =
            new KmipClients(() -> loops, Schedulers.boundedElastic(), new SecureRandom(), Map.of());
    private Pki pki;
    private ScriptedKmipServer server;

    @BeforeEach
    void start() {
        pki = Pki.in(directory);
        server = ScriptedKmipServer.start(pki, ServerTls.good(), new ScriptedKms(Dialect.COSMIAN));
    }

    @AfterEach
    void close() {
        servers.close();
        server.close();
        loops.close().block(PATIENCE);
    }

    private List<Finding> findings(Instant now, KmipHost... hosts) {
        return findings(now, PATIENCE, Schedulers.boundedElastic(), hosts);
    }

    private List<Finding> findings(Instant now, Duration whole, Scheduler files, KmipHost... hosts) {
        KmipServerSettings settings = new KmipServerSettings(
                "kms",
                List.of(hosts),
                pki.file("client-alice.crt"),
                pki.file("client-alice.key"),
                null,
                pki.file("ca.crt"),
                null,
                List.of(),
                new Waits(PATIENCE, PATIENCE, whole));
        return Probing.findings(
                "certificates",
                new CertificatesProbe(
                        List.of(new KmipService(settings, servers, files)), Clock.fixed(now, ZoneOffset.UTC)));
    }

    private KmipHost here() {
        return new KmipHost("localhost", server.port());
    }

    private Instant end(String certificate) throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(pki.file(certificate))) {
            return ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in))
                    .getNotAfter()
                    .toInstant();
        }
    }

    @Test
    void validCertificates_giveOneLineForEachHost_withTheDaysOfBothSides() throws Exception {
        Instant early = end("client-alice.crt").minus(Duration.ofDays(100)).minusSeconds(1);

        assertThat(findings(early, here())).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("localhost:" + server.port(), "the server's", "ours for 100 days");
        });
    }

    @Test
    void clientCertificateThatExpiresSoon_isAWarningWithItsName() throws Exception {
        Instant late = end("client-alice.crt").minus(Duration.ofDays(3)).minusSeconds(1);

        assertThat(findings(late, here())).anySatisfy(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("our certificate", "CN=alice", "expires in 3 days");
            assertThat(finding.hint()).contains("no restart is needed");
            assertThat(finding.name()).isEqualTo("certificate-expires");
        });
    }

    @Test
    void certificatesOfServerAndAuthority_areCheckedToo() throws Exception {
        Instant afterAll = end("ca.crt").plus(Duration.ofDays(1));

        List<Finding> findings = findings(afterAll, here());

        assertThat(findings).allSatisfy(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.WARN));
        assertThat(findings).extracting(Finding::text).anyMatch(text -> text.contains("the server's certificate"));
        assertThat(findings)
                .extracting(Finding::text)
                .anyMatch(text -> text.contains("of the authority") && text.contains("expired at"));
    }

    @Test
    void unreachableHost_isAFailure_butOnlyAWarningIfThereIsAnotherHost() throws Exception {
        Instant early = end("client-alice.crt").minus(Duration.ofDays(100));
        KmipHost away = here();
        server.stop();

        assertThat(findings(early, away)).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.text()).contains("localhost:" + away.port());
        });
        assertThat(findings(early, away, new KmipHost("127.0.0.1", away.port())))
                .hasSize(2)
                .allSatisfy(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.WARN));
    }

    @Test
    void filesOnAFileSystemThatHangs_areReportedBeforeTheDeadline() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        Scheduler hanging = Schedulers.newBoundedElastic(1, 100, "hanging files");
        hanging.schedule(() -> {
            try {
                over.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });

        List<Finding> findings = findings(end("client-alice.crt"), Duration.ofMillis(200), hanging, here());
        over.countDown();
        hanging.dispose();

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.text()).contains("client-alice.crt", "no answer within 200 ms");
        });
    }
}
