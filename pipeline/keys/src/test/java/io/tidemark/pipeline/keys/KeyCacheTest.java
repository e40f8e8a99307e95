package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.vault.ScriptedVault;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Counts how often the configured providers ask a key server. */
class KeyCacheTest {
    private static final EventLoops LOOPS = EventLoops.open(1);

    @TempDir
    private Path directory;

    private final ScriptedVault vault = new ScriptedVault();
    private final TestCluster cluster = new TestCluster(1);
    private final List<KeyServers> opened = new ArrayList<>();
    private Clock clock = Clock.systemUTC();

    @BeforeEach
    void initialise() {
        new KeyFiles(directory.resolve("token")).write("s.first");
        vault.put("tidemark-prod", new byte[32]);
        ConfiguredKeys keys = keys("0s");
        cluster.plant(
                1,
                new GenerationMaker(keys.recipients(), TestCluster.CLOCK)
                        .make(cluster.keyset, cluster.marker.cluster(), 1)
                        .toJson());
    }

    @AfterEach
    void close() {
        opened.forEach(KeyServers::close);
        vault.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @Test
    void open_severalKeysetsUnderOneKey_asksTheServerOnce() {
        int before = vault.requests().size();

        openTenTimes(keys("5m"));

        assertThat(vault.requests().size() - before).isEqualTo(1);
    }

    @Test
    void open_withoutALifetime_asksEachTime() {
        int before = vault.requests().size();

        openTenTimes(keys("0s"));

        assertThat(vault.requests().size() - before).isEqualTo(10);
    }

    @Test
    void outage_ofAnyLength_isBridgedByDefault() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
        clock = new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return now.get();
            }
        };
        ConfiguredKeys keys = keys("5m");
        openTenTimes(keys);
        vault.close();
        now.set(Instant.EPOCH.plus(Duration.ofDays(30)));

        openTenTimes(keys);
    }

    @Test
    void close_ofTheServers_leavesNoKeyToUse() {
        ConfiguredKeys keys = keys("5m");
        openTenTimes(keys);
        opened.forEach(KeyServers::close);

        assertThat(access(keys)
                        .open(cluster.store, cluster.marker)
                        .onErrorComplete()
                        .blockOptional())
                .isEmpty();
    }

    @Test
    void vaults_whoseKeysAreCached_canStillBeExamined() {
        assertThat(keys("5m").examined())
                .singleElement()
                .satisfies(one -> assertThat(one.provider()).isEqualTo("vault"));
    }

    /** Opens three keysets at a time, so that some share a request. */
    private void openTenTimes(ConfiguredKeys keys) {
        KeysetAccess access = access(keys);
        assertThat(Flux.range(0, 10)
                        .flatMap(number -> access.open(cluster.store, cluster.marker), 3)
                        .doOnNext(OpenedKeyset::close)
                        .count()
                        .block())
                .isEqualTo(10);
    }

    private KeysetAccess access(ConfiguredKeys keys) {
        ClusterSettings settings = configuration("5m").cluster("prod");
        return keys.access(settings, cluster.log);
    }

    private ConfiguredKeys keys(String lifetime) {
        KeyServers servers = new KeyServers(
                () -> LOOPS,
                Schedulers.boundedElastic(),
                TestCluster.RANDOM,
                Map.of(),
                () -> cluster.log,
                clock,
                () -> null);
        opened.add(servers);
        return new ConfiguredKeys(
                configuration(lifetime).keys(), Map.of(), TestCluster.RANDOM, Schedulers.boundedElastic(), servers);
    }

    private Configuration configuration(String lifetime) {
        return ConfigurationReader.read(
                        null,
                        List.of(
                                "cluster.prod.root=" + cluster.root(),
                                "keys.provider.vault.vault.address=http://127.0.0.1:" + vault.port(),
                                "keys.provider.vault.vault.token-file=" + directory.resolve("token"),
                                "keys.recipients.0.provider=vault",
                                "keys.recipients.0.key=tidemark-prod",
                                "keys.memory=" + directory.resolve("memory"),
                                "keys.cache.lifetime=" + lifetime),
                        Map.of(),
                        directory)
                .configuration();
    }
}
