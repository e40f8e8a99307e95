package io.tidemark.pipeline.keys.kmip;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.pipeline.config.reading.ConfigurationReader;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.TdeFiles;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
                        () -> loops, files, new SecureRandom(), Map.of(), EventLog::silent, Clock.systemUTC());
                SecretBytes principal = recorded.principalKey(header)) {
            kms.keys.keep(Kms.ALICE, header.info().name(), principal.copy(KeyAccess.insecure()));
            ProviderFile.Provider provider = new ProviderFile.Provider(
                    header.info().provider(),
                    "kms",
                    new ProviderFile.KmipOptions(
                            "localhost",
                            kms.server.port(),
                            kms.pki.file("client-alice.crt").toString(),
                            kms.pki.file("client-alice.key").toString(),
                            kms.pki.file("ca.crt").toString()));
            TdeFiles keyFiles = TdeFiles.of(
                    Map.of(
                            "1664_providers",
                            ProviderFile.read(ByteBuffer.allocate(0))
                                    .with(provider)
                                    .content()),
                    Instant.EPOCH);
            ConfiguredKeys keys = new ConfiguredKeys(
                    ConfigurationReader.read(null, List.of(), Map.of(), directory)
                            .configuration()
                            .keys(),
                    Map.of(),
                    new SecureRandom(),
                    files,
                    servers);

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
}
