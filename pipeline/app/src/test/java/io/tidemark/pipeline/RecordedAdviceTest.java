package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.file;
import static io.tidemark.pipeline.RecordedCluster.write;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.metrics.WatchedExpiries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** What {@code check} says about the providers and keys of a recorded cluster. */
@Tag("slow")
final class RecordedAdviceTest {
    /** The end of all good certificates of {@link Pki}. */
    private static final Instant END = Instant.parse("2120-01-01T00:00:00Z");

    private static final Instant RECORDED = Instant.parse("2026-12-25T23:33:00Z");

    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Pki pki;
    private ScriptedKmipServer kms;

    @BeforeEach
    void init() throws IOException {
        cluster = new RecordedCluster(directory).at("keys");
        // No server listens there.
        cluster.set("cluster.prod.connection=host=" + directory);
        pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        kms = ScriptedKmipServer.start(pki, ServerTls.good(), new ScriptedKms(Dialect.PYKMIP));
    }

    @AfterEach
    void close() {
        kms.close();
    }

    private void changeProvider(ProviderFile.Options options) throws IOException {
        write(
                cluster.data.resolve("pg_tde/1664_providers"),
                ProviderFile.read(ByteBuffer.wrap(file("keys/pg_tde/1664_providers")))
                        .with(new ProviderFile.Provider(-1, "ring", options))
                        .content());
    }

    private RecordedCluster.Ended check() {
        return cluster.run("check", "--dry-run");
    }

    @Test
    void certificatesOfPgTdesProvider_areAWarningForTheirLast30Days() throws IOException {
        changeProvider(new ProviderFile.KmipOptions(
                "localhost", kms.port(), "../pki/client-alice.crt", "../pki/client-alice.key", "../pki/ca.crt"));

        cluster.later(Duration.between(Instant.now(), END).minusDays(31));
        assertThat(check().said())
                .containsPattern("OK +certificates +pg_tde's provider \"ring\"")
                .doesNotContainPattern("WARN +certificates");

        cluster.later(Duration.between(Instant.now(), END).minusDays(3).minusHours(1));
        List<String> warnings = check().said()
                .lines()
                .filter(line -> line.matches("WARN +certificates.*"))
                .toList();
        assertThat(warnings)
                .allMatch(line -> line.contains("pg_tde's provider \"ring\"") && line.contains("expires in 3 days"))
                .satisfiesExactly(
                        client -> assertThat(client).contains("client certificate", "client-alice.crt"),
                        authority -> assertThat(authority).contains("authority", "ca.crt"),
                        server -> assertThat(server).contains("server certificate", "localhost"));
    }

    /** The first certificate in the file has expired, as old authorities in a bundle have. */
    @Test
    void authoritiesOfAVault_countByTheLastToExpire() throws IOException {
        Files.writeString(
                pki.file("bundle.crt"),
                Files.readString(pki.file("server-expired.crt")) + Files.readString(pki.file("ca.crt")));
        cluster.set("keys.provider.copy.file=" + directory.resolve("keyring.per"));
        cluster.set("cluster.prod.tde.providers.ring=copy");
        String address = "https://localhost:" + kms.port();

        changeProvider(new ProviderFile.VaultOptions(address, "secret", "../box.key", "../pki/bundle.crt", null));
        assertThat(check().said()).containsPattern("OK +certificates .*bundle.crt");

        changeProvider(
                new ProviderFile.VaultOptions(address, "secret", "../box.key", "../pki/server-expired.crt", null));
        assertThat(check().said()).containsPattern("WARN +certificates .*authority .* expired at 2021");
    }

    /** Tidemark gets the key in another way, so nothing else shows that the server would not start. */
    @Test
    void expiredCertificate_isAWarning_alsoIfTidemarkUsesAnotherProvider() throws IOException {
        changeProvider(new ProviderFile.KmipOptions(
                "localhost", kms.port(), "../pki/client-expired.crt", "../pki/client-alice.key", "../pki/ca.crt"));
        cluster.set("keys.provider.copy.file=" + directory.resolve("keyring.per"));
        cluster.set("cluster.prod.tde.providers.ring=copy");

        assertThat(check().said())
                .contains("every principal key can be fetched")
                .containsPattern("WARN +certificates .*client-expired.crt.* expired at 2021");
        assertThat(kms.connections()).isZero();
    }

    @Test
    void keyRingInTheDataDirectory_andAnOldKey_areAdvice_thatCanBeSilenced() throws IOException {
        RecordedCluster.Ended without = check();
        assertThat(without.said()).doesNotContain("[keys-in-data-directory]", "[old-principal-key]");

        write(cluster.data.resolve("ring.per"), file("keyring.per"));
        changeProvider(new ProviderFile.FileOptions("ring.per"));
        cluster.set("cluster.prod.check.max-key-age=30d");
        cluster.later(Duration.between(Instant.now(), RECORDED).plusDays(29));
        assertThat(check().said()).doesNotContain("[old-principal-key]");
        cluster.later(Duration.between(Instant.now(), RECORDED).plusDays(31));

        RecordedCluster.Ended with = check();
        assertThat(with.said())
                .containsPattern("ADVICE +pg_tde .*ring.per.*\\[keys-in-data-directory]")
                .containsPattern("ADVICE +pg_tde .*\"first\".*\\[old-principal-key]");
        assertThat(with.code()).isEqualTo(without.code());

        cluster.set("cluster.prod.check.silence=old-principal-key");
        assertThat(check().said()).contains("[keys-in-data-directory]").doesNotContain("[old-principal-key]");
    }

    @Test
    void adviceForEveryCluster_isPrintedOnlyWithVerbose() throws IOException {
        write(cluster.data.resolve("ring.per"), file("keyring.per"));
        changeProvider(new ProviderFile.FileOptions("ring.per"));

        assertThat(cluster.run("check").said())
                .contains("[keys-in-data-directory]")
                .doesNotContain("[rewind]");
        assertThat(cluster.run("check", "--verbose").said()).contains("[keys-in-data-directory]", "[rewind]");
    }

    @Test
    void metricOfACertificate_followsItsRenewal_andEndsWithItsProvider() throws IOException {
        changeProvider(new ProviderFile.KmipOptions(
                "localhost", kms.port(), "../pki/client-expired.crt", "../pki/client-alice.key", "../pki/ca.crt"));
        cluster.with(context -> {
            Flux<Standing.Expiry> expiries = WatchedExpiries.of(context.site());
            assertThat(awaitList(expiries))
                    .contains(Standing.Expiry.ofPgTde(
                            "client certificate", "prod", "ring", Instant.parse("2021-01-01T00:00:00Z")));

            pki.write("client-expired.crt", "client-alice.crt");
            assertThat(awaitList(expiries))
                    .containsExactlyInAnyOrder(
                            Standing.Expiry.ofPgTde("client certificate", "prod", "ring", END),
                            Standing.Expiry.ofPgTde("authority", "prod", "ring", END),
                            Standing.Expiry.ofPgTde("server certificate", "prod", "ring", END));

            assertThatCode(() -> changeProvider(new ProviderFile.FileOptions("../keyring.per")))
                    .doesNotThrowAnyException();
            assertThat(awaitList(expiries)).isEmpty();
            return expiries;
        });
    }

    @Test
    void unknownNameOfAdvice_isAnError_withTheNearestName() {
        cluster.set("cluster.prod.check.silence=swap,plain-wall");

        RecordedCluster.Ended ended = check();

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.said()).contains("did you mean plain-wal?");
    }
}
