package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.keys.Await.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tidemark.crypto.KeyAccess;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.postgres.testing.TestAuthority;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.testing.Tinyproxy;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.scheduler.Schedulers;

/** No token is sent before the server's certificate was checked. */
@Tag("slow")
class VaultTlsTest {
    private static final EventLoops LOOPS = EventLoops.open(1);
    private static final KeyReference KEY = KeyReference.named("tidemark-prod");

    private final TestAuthority authority = new TestAuthority("vault-ca");

    @TempDir
    private Path directory;

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @Test
    void fetch_certificateOfTheTrustedAuthorityAndName_givesTheKey() {
        try (ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "localhost")))) {
            vault.put("tidemark-prod", new byte[32]);

            FetchedKey key = one(provider(vault, "localhost", trust(authority)).fetch(KEY));

            assertThat(key.bytes().copy(KeyAccess.insecure())).isEqualTo(new byte[32]);
            key.close();
        }
    }

    @Test
    void fetch_fromAStandby_followsItsRedirect_onlyToAConfiguredNode_andOverTls() {
        try (ScriptedVault standby = new ScriptedVault(authority.server(authority.issue("vault", "localhost")));
                ScriptedVault active = new ScriptedVault(authority.server(authority.issue("vault", "localhost")))) {
            active.put("tidemark-prod", new byte[32]);
            String node = "https://localhost:" + active.port();

            redirect(standby, node);
            assertThatThrownBy(() -> one(withNodes(standby, "https://localhost:" + standby.port())
                            .fetch(KEY)))
                    .hasMessageContaining("is not followed");
            redirect(standby, node.replace("https", "http"));
            assertThatThrownBy(() -> one(withNodes(standby, node).fetch(KEY))).hasMessageContaining("is not followed");
            assertThat(active.connections()).isZero();

            redirect(standby, node);
            one(withNodes(standby, node).fetch(KEY)).close();
            assertThat(active.requests())
                    .singleElement()
                    .asString()
                    .startsWith("GET /v1/secret/data/tidemark-prod ")
                    .contains("Host: localhost:" + active.port());

            redirect(active, node);
            assertThatThrownBy(() -> one(withNodes(standby, node).fetch(KEY))).hasMessageContaining("is not followed");
        }
    }

    private static void redirect(ScriptedVault from, String to) {
        from.play((request, raw) -> ("HTTP/1.1 307 Temporary Redirect\r\nLocation: " + to
                        + "/v1/other\r\nContent-Length: 0\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    }

    private VaultKeyProvider withNodes(ScriptedVault vault, String node) {
        KeyFiles token = new KeyFiles(directory.resolve("token"));
        token.write("s.first\n");
        VaultPlace place = new VaultPlace(
                URI.create("https://localhost:" + vault.port()),
                "secret",
                token.path(),
                null,
                trust(authority),
                Duration.ofSeconds(20),
                null,
                List.of(URI.create(node)));
        return new VaultKeyProvider(
                "under-test",
                place,
                LOOPS::connecting,
                () -> null,
                Schedulers.boundedElastic(),
                Schedulers.parallel(),
                new SecureRandom());
    }

    @Test
    void fetch_throughAProxy_stillChecksTheCertificate() throws Exception {
        try (Tinyproxy proxy = new Tinyproxy(directory);
                ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "ip:127.0.0.1")))) {
            vault.put("tidemark-prod", new byte[32]);

            one(through(proxy.with(Tinyproxy.PASSWORD, "127.0.0.1"), vault, authority)
                            .fetch(KEY))
                    .close();
            assertThat(proxy.requestsFor(vault.port())).isZero();
            one(through(proxy.with(Tinyproxy.PASSWORD), vault, authority).fetch(KEY))
                    .close();
            assertThat(proxy.requestsFor(vault.port())).isPositive();

            assertThatThrownBy(() -> one(
                            through(proxy.with("mistyped"), vault, authority).fetch(KEY)))
                    .hasMessageContaining("through the proxy")
                    .hasMessageContaining("status 40");
            assertThatThrownBy(() -> one(through(proxy.with(Tinyproxy.PASSWORD), vault, new TestAuthority("other"))
                            .fetch(KEY)))
                    .hasMessageContaining("no TLS with");
        }
    }

    private VaultKeyProvider through(HttpProxy proxy, ScriptedVault vault, TestAuthority trusted) {
        KeyFiles token = new KeyFiles(directory.resolve("token"));
        token.write("s.first\n");
        VaultPlace place = new VaultPlace(
                URI.create("https://127.0.0.1:" + vault.port()),
                "secret",
                token.path(),
                null,
                trust(trusted),
                Duration.ofSeconds(20),
                null,
                List.of());
        return new VaultKeyProvider(
                "under-test",
                place,
                LOOPS::connecting,
                () -> proxy,
                Schedulers.boundedElastic(),
                Schedulers.parallel(),
                new SecureRandom());
    }

    @Test
    void fetch_certificateForAnAddress_isTakenForThatAddress() {
        try (ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "ip:127.0.0.1")))) {
            vault.put("tidemark-prod", new byte[32]);

            one(provider(vault, "127.0.0.1", trust(authority)).fetch(KEY)).close();
            assertThat(failure(vault, "localhost", trust(authority)))
                    .hasMessageContaining("is for \"IP:127.0.0.1\", not for DNS:localhost");
        }
    }

    @Test
    void fetch_certificateForAnotherName_isRefusedBeforeTheTokenIsSent() {
        try (ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "kms.example.com")))) {
            assertThat(failure(vault, "localhost", trust(authority)))
                    .hasMessageContaining("no TLS with localhost")
                    .hasMessageContaining("is for \"DNS:kms.example.com\", not for DNS:localhost");
            assertThat(vault.requests()).noneMatch(request -> request.contains("s.first"));
        }
    }

    /**
     * The JDK would accept these: it uses the common name if there are no other names, and does not check the dates of a trust
     * anchor.
     */
    @ParameterizedTest
    @CsvSource({
        "server-nosan.crt, ca.crt, no subject alternative name",
        "server-expired.crt, server-expired.crt, expired at 2021-01-01",
        "server-clienteku.crt, server-clienteku.crt, is not for servers"
    })
    void fetch_certificateThatTheJdkWouldAccept_isRefusedBeforeTheTokenIsSent(
            String shown, String trusted, String words) throws IOException {
        Pki pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        try (ScriptedVault vault = new ScriptedVault(server(pki, shown))) {
            assertThat(failure(vault, "localhost", pki.file(trusted))).hasMessageContaining(words);
            assertThat(vault.requests()).noneMatch(request -> request.contains("s.first"));
        }
    }

    private static SSLContext server(Pki pki, String certificate) throws SSLException {
        SslContext context = SslContextBuilder.forServer(
                        pki.file(certificate).toFile(), pki.file("server.key").toFile())
                .sslProvider(SslProvider.JDK)
                .build();
        return ((JdkSslContext) context).context();
    }

    @Test
    void fetch_certificateOfAnotherAuthority_isRefusedAndNamesTheFile() {
        try (ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "localhost")))) {
            Path foreign = trust(new TestAuthority("other"));

            assertThat(failure(vault, "localhost", foreign)).hasMessageContaining(foreign.toString());
            assertThat(failure(vault, "localhost", null)).hasMessageContaining("those that Java trusts");
            assertThat(vault.requests()).noneMatch(request -> request.contains("s.first"));
        }
    }

    @Test
    void fetch_authorityExchangedInItsFile_isReadAgain() throws IOException {
        try (ScriptedVault vault = new ScriptedVault(authority.server(authority.issue("vault", "localhost")))) {
            vault.put("tidemark-prod", new byte[32]);
            Path trust = trust(new TestAuthority("old"));
            VaultKeyProvider provider = provider(vault, "localhost", trust);
            assertThat(catchThrowableOfType(KeysFailed.class, () -> one(provider.fetch(KEY))))
                    .isNotNull();

            Files.copy(trust(authority), trust, StandardCopyOption.REPLACE_EXISTING);

            one(provider.fetch(KEY)).close();
        }
    }

    @Test
    void fetch_serverThatSpeaksNoTls_isRefused() {
        try (ScriptedVault vault = new ScriptedVault()) {
            vault.play((request, raw) -> ScriptedVault.http("400 Bad Request", "{}"));

            KeysFailed failure = catchThrowableOfType(
                    KeysFailed.class,
                    () -> one(provider(vault, "localhost", trust(authority), Duration.ofSeconds(1))
                            .fetch(KEY)));
            assertThat(failure.reason()).isIn(Reason.UNREACHABLE, Reason.UNTRUSTED);
            assertThat(vault.requests()).noneMatch(request -> request.contains("s.first"));
        }
    }

    @Test
    void fetch_fileWithoutCertificates_isAFaultOfTheConfiguration() throws IOException {
        try (ScriptedVault vault = new ScriptedVault()) {
            Path nothing = Files.writeString(directory.resolve("nothing.pem"), "no certificate\n");

            assertThat(catchThrowableOfType(
                            UsageError.class,
                            () -> one(provider(vault, "localhost", nothing).fetch(KEY))))
                    .hasMessageContaining(nothing.toString());
        }
    }

    private KeysFailed failure(ScriptedVault vault, String host, @Nullable Path trust) {
        KeysFailed failure = catchThrowableOfType(
                KeysFailed.class, () -> one(provider(vault, host, trust).fetch(KEY)));
        assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(Reason.UNTRUSTED);
        return failure;
    }

    private VaultKeyProvider provider(ScriptedVault vault, String host, @Nullable Path trust) {
        return provider(vault, host, trust, Duration.ofSeconds(20));
    }

    private VaultKeyProvider provider(ScriptedVault vault, String host, @Nullable Path trust, Duration deadline) {
        KeyFiles token = new KeyFiles(directory.resolve("token"));
        token.write("s.first");
        VaultPlace place = new VaultPlace(
                URI.create("https://" + host + ":" + vault.port()),
                "secret",
                token.path(),
                null,
                trust,
                deadline,
                null,
                List.of());
        return new VaultKeyProvider(
                "under-test",
                place,
                LOOPS::connecting,
                () -> null,
                Schedulers.boundedElastic(),
                Schedulers.parallel(),
                new SecureRandom());
    }

    private Path trust(TestAuthority of) {
        return TestAuthority.pem(directory.resolve(of.certificate().getSerialNumber() + ".pem"), of.certificate());
    }
}
