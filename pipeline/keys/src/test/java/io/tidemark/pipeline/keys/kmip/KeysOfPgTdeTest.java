package io.tidemark.pipeline.keys.kmip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The daemon makes new {@link TdeProviders} for each segment. They must share the connection and the cache. */
final class KeysOfPgTdeTest {
    @TempDir
    private Path directory;

    @Test
    void hundredSegments_costOneGet_andAnOutageIsBridged() {
        EventLoops loops = EventLoops.open(1);
        Scheduler files = Schedulers.boundedElastic();
        TdeSet recorded = TdeSet.bundled("basic");
        PrincipalKeyHeader header = recorded.walKeys().header().orElseThrow();
        try (Kms kms = new Kms(directory, Dialect.PYKMIP, loops);
                KeyServers servers = new KeyServers(
                        () -> loops,
                        files,
                        new SecureRandom(),
                        Map.of(),
                        EventLog::silent,
                        Clock.systemUTC(),
                        () -> null);
                SecretBytes principal = recorded.principalKey(header)) {
            kms.keys.keep(Kms.ALICE, header.info().name(), principal.copy(KeyAccess.insecure()));
            ProviderFile.Provider provider = provider(kms, header.info().provider());
            TdeFiles keyFiles = TdeFiles.of(
                    Map.of(
                            "1664_providers",
                            ProviderFile.read(ByteBuffer.allocate(0))
                                    .with(provider)
                                    .content()),
                    Instant.EPOCH);
            ConfiguredKeys keys = keys(servers, files);

            for (int segment = 0; segment < 110; segment++) {
                if (segment == 100) {
                    assertThat(kms.keys.asked()).containsOnlyOnce(Operation.GET);
                    kms.server.stop();
                }
                TdeProviders providers =
                        new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys, servers, directory, files);
                new PrincipalKeys(providers::of).fetch(header, keyFiles).block().close();
            }
        } finally {
            loops.close().block();
        }
    }

    @Test
    @EnabledForJreRange(max = JRE.JAVA_23, disabledReason = "Java 24 and later have no TLS_RSA suites")
    void serverWithoutForwardSecrecy_isRefusedWithASettingThatHelps() {
        String suite = "TLS_RSA_WITH_AES_128_CBC_SHA256";
        String setting = "keys.tde.kmip.ciphers.0=" + suite;
        EventLoops loops = EventLoops.open(1);
        Scheduler files = Schedulers.boundedElastic();
        try (Kms kms = new Kms(
                        directory,
                        Dialect.PYKMIP,
                        loops,
                        ServerTls.good().protocols("TLSv1.2").ciphers(suite));
                KeyServers servers = new KeyServers(
                        () -> loops,
                        files,
                        new SecureRandom(),
                        Map.of(),
                        EventLog::silent,
                        Clock.systemUTC(),
                        () -> null)) {
            kms.keys.keep(Kms.ALICE, "first", new byte[16]);
            KeyReference first = KeyReference.named("first");
            Function<ConfiguredKeys, KeyProvider> ofPgTde =
                    keys -> new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys, servers, directory, files)
                            .of(provider(kms, -1));

            assertThatThrownBy(ofPgTde.apply(keys(servers, files)).fetch(first)::block)
                    .isInstanceOfSatisfying(
                            KeysFailed.class,
                            refused -> assertThat(refused.hint().orElseThrow())
                                    .contains("EC certificate", "--set keys.tde.kmip.ciphers.0=NAME")
                                    .doesNotContain(suite));
            assertThatThrownBy(kms.provider().fetch(first)::block)
                    .isInstanceOfSatisfying(
                            KeysFailed.class,
                            refused -> assertThat(refused.hint().orElseThrow())
                                    .contains("--set keys.provider.under-test.kmip.ciphers.0=NAME"));

            ofPgTde.apply(keys(servers, files, setting)).fetch(first).block().close();
        } finally {
            loops.close().block();
        }
    }

    private static ProviderFile.Provider provider(Kms kms, int id) {
        return new ProviderFile.Provider(
                id,
                "kms",
                new ProviderFile.KmipOptions(
                        "localhost",
                        kms.server.port(),
                        kms.pki.file("client-alice.crt").toString(),
                        kms.pki.file("client-alice.key").toString(),
                        kms.pki.file("ca.crt").toString()));
    }

    private ConfiguredKeys keys(KeyServers servers, Scheduler files, String... settings) {
        return new ConfiguredKeys(
                ConfigurationReader.read(null, List.of(settings), Map.of(), directory)
                        .configuration()
                        .keys(),
                Map.of(),
                new SecureRandom(),
                files,
                servers);
    }
}
