package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.kmip.KmipClients;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings.Waits;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Principal keys that can be fetched today, although their server says that they will become unusable. */
@Tag("slow")
final class EndangeredKeysTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final byte[] KEY = new byte[16];

    @TempDir
    Path directory;

    private final TdeSet set = TdeSet.bundled("basic");
    private final EventLoops loops = EventLoops.open(1);
    private final KmipClients servers =
            new KmipClients(() -> loops, Schedulers.boundedElastic(), new SecureRandom(), Map.of());
    private final ScriptedKms kms = new ScriptedKms(Dialect.COSMIAN);
    private Instant ends;
    private Pki pki;
    private ScriptedKmipServer server;

    @BeforeEach
    void start() throws IOException {
        pki = Pki.in(directory);
        server = ScriptedKmipServer.start(pki, ServerTls.good(), kms);
        Path pgTde = Files.createDirectories(directory.resolve("data/pg_tde"));
        for (String name : set.names("pg_tde")) {
            Files.write(pgTde.resolve(name), set.keyFile(name));
        }
        Path ring = Files.write(directory.resolve("keyring.per"), set.file("keyring.per"));
        Files.setPosixFilePermissions(ring, PosixFilePermissions.fromString("rw-------"));
    }

    @AfterEach
    void close() {
        servers.close();
        server.close();
        loops.close().block(PATIENCE);
    }

    @Test
    void problemThatTheServerReportsForAKey_isOneWarningForEachKey() {
        String id = kms.keep("alice", "basic-server-2", KEY);
        assertThat(warnings(id)).isEmpty();
        kms.keepInside(id);

        assertThat(warnings(id))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("of lab: it is marked as not extractable"));
    }

    @Test
    void keyThatItsServerDeactivates_isAWarning() {
        String id = kms.keep("alice", "basic-server-2", KEY);
        kms.deactivateAt(id, Instant.parse("2026-01-01T00:00:00Z"));

        assertThat(warnings(id))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("deactivates it at a date"));
    }

    @Test
    void keyThatEndsWithinThirtyDays_isAWarning_withItsDate() {
        String id = kms.keep("alice", "basic-server-2", KEY);
        ends = Instant.now().plus(Duration.ofDays(31));
        assertThat(warnings(id)).isEmpty();

        ends = Instant.now().plus(Duration.ofDays(29)).truncatedTo(ChronoUnit.SECONDS);

        assertThat(warnings(id))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("basic-server-2", "at " + ends));
    }

    @Test
    void serverThatDeniesDiscoverVersions_stillShowsItsCertificates() {
        kms.refuse(Operation.DISCOVER_VERSIONS, 0x0C, "permission denied");

        assertThat(await(service().examine(new KmipHost("localhost", server.port())))
                        .serverCertificates())
                .isNotEmpty();
    }

    /** Tidemark finds the key by the files that it encrypts, but pg_tde looks only for its name. */
    @Test
    void secondKeyOfTheSameName_isAWarning() {
        String id = kms.keep("alice", "basic-server-2", KEY);
        kms.keep("alice", "basic-server-2", new byte[32]);

        assertThat(warnings(id))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("another key has its name too"));
    }

    private List<Finding> warnings(String id) {
        TdeSettings settings = new TdeSettings(
                TdeSettings.State.AUTO, new TreeMap<>(Map.of("lab", "kms")), TdeSettings.InternalKeys.KEPT);
        Path data = directory.resolve("data");
        return Flux.fromIterable(Probing.findings(
                        "data directory",
                        report -> new TdeFindings(
                                        new ClusterSettings("prod", data, null, null, null, settings),
                                        new PrincipalKeys(
                                                provider -> new AtServer(id, directory.resolve("keyring.per"), ends)),
                                        List.of(service()),
                                        directory,
                                        new KeysInMemory(directory),
                                        Clock.systemUTC(),
                                        Schedulers.boundedElastic())
                                .examine(data, null, report::add)))
                .filter(finding -> finding.verdict() == Verdict.WARN
                        && finding.text().matches("(its server will deactivate )?principal key.*"))
                .collectList()
                .blockOptional(PATIENCE)
                .orElseThrow();
    }

    private KmipService service() {
        KmipServerSettings settings = new KmipServerSettings(
                "kms",
                List.of(new KmipHost("localhost", server.port())),
                pki.file("client-alice.crt"),
                pki.file("client-alice.key"),
                null,
                pki.file("ca.crt"),
                null,
                List.of(),
                new Waits(PATIENCE, PATIENCE, PATIENCE));
        return new KmipService(settings, servers, Schedulers.boundedElastic());
    }

    /** Gives out the keys of the test set, all with the same identifier on the key server. */
    private record AtServer(String id, Path ring, Instant ends) implements KeyProvider {
        @Override
        public Mono<End> endOf(KeyReference reference) {
            return Mono.justOrEmpty(ends)
                    .map(date -> new End(date, End.How.DEACTIVATED))
                    .filter(any -> "basic-server-2".equals(reference.key()));
        }

        @Override
        public String name() {
            return "kms";
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return new FileKeyProvider("kms", ring, Schedulers.immediate())
                    .fetch(reference)
                    .map(key -> {
                        try (key) {
                            return new FetchedKey(key.bytes().duplicate(), key.name(), id, key.state());
                        }
                    });
        }
    }
}
