package io.tidemark.pipeline.check.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.vault.ScriptedVault;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultPlace;
import io.tidemark.pipeline.postgres.testing.TestAuthority;
import io.tidemark.pipeline.postgres.testing.TestAuthority.Issued;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.scheduler.Schedulers;

/** What check reports about the Vault certificate and token that will expire. */
@Tag("slow")
final class VaultTermsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int DAY = 86_400;

    private final EventLoops loops = EventLoops.open(1);
    private final TestAuthority authority = new TestAuthority("vault-ca");
    private final Issued certificate = authority.issue("vault", "localhost");
    private final ScriptedVault vault = new ScriptedVault(authority.server(certificate));

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        vault.close();
        loops.close().block(PATIENCE);
    }

    /** @param before how much time the server's certificate has left */
    private List<Finding> findings(Duration before) {
        KeyFiles token = new KeyFiles(directory.resolve("token"));
        token.write("s.first");
        VaultPlace place = new VaultPlace(
                URI.create("https://localhost:" + vault.port()),
                "secret",
                token.path(),
                null,
                TestAuthority.pem(directory.resolve("ca.pem"), authority.certificate()),
                PATIENCE,
                null,
                List.of());
        VaultKeyProvider provider = new VaultKeyProvider(
                "safe",
                place,
                loops::connecting,
                () -> null,
                Schedulers.boundedElastic(),
                Schedulers.parallel(),
                new SecureRandom());
        Instant now = certificate.certificate().getNotAfter().toInstant().minus(before);
        return Probing.findings(
                "certificates", new CertificatesProbe(List.of(provider), Clock.fixed(now, ZoneOffset.UTC)));
    }

    private void hasToken(long left, long whole, String end) {
        vault.play(
                "200 OK",
                "{\"data\":{\"id\":\"s.first\",\"creation_ttl\":" + whole + ",\"ttl\":" + left + ",\"expire_time\":"
                        + end + ",\"policies\":[\"default\"],\"meta\":null}}");
    }

    @ParameterizedTest
    @CsvSource({
        "20, 32, OK, is valid for 20 days",
        "7, 32, WARN, expires in 7 days",
        "29, 365, WARN, expires in 29 days",
        "0, 32, WARN, expires in 0 min"
    })
    void tokenThatWasNotRenewed_isAWarning(int left, int whole, Verdict verdict, String words) {
        hasToken((long) left * DAY, (long) whole * DAY, "\"2026-12-27T02:00:00Z\"");

        List<Finding> findings = findings(Duration.ofDays(100));

        assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.OK, verdict);
        assertThat(findings.get(0).text())
                .isEqualTo("provider \"safe\": the server's certificate is valid for 100 days");
        assertThat(findings.get(1).text()).startsWith("provider \"safe\": our token " + words);
        assertThat(vault.requests()).singleElement().asString().startsWith("GET /v1/auth/token/lookup-self ");
    }

    @Test
    void tokenThatDoesNotExpire_isReportedAsSuch() {
        hasToken(0, 0, "null");

        assertThat(findings(Duration.ofDays(100)).get(1))
                .isEqualTo(Finding.ok("certificates", "provider \"safe\": our token does not expire"));
    }

    @Test
    void tokenWithoutThePermissionToExamineItself_isSkipped_butTheCertificateIsChecked() {
        vault.play("403 Forbidden", "{\"errors\":[\"permission denied\"]}");

        List<Finding> findings = findings(Duration.ofDays(3));

        assertThat(findings).extracting(Finding::verdict).containsExactly(Verdict.WARN, Verdict.SKIPPED);
        assertThat(findings.get(0).text()).contains("the server's certificate", "CN=vault", "expires in 3 days");
        assertThat(findings.get(1).text())
                .contains("our token is not allowed to report", "HTTP 403: permission denied");
    }

    @Test
    void aServerThatIsAway_isAFailure() {
        vault.close();

        assertThat(findings(Duration.ofDays(100)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.FAIL));
    }
}
