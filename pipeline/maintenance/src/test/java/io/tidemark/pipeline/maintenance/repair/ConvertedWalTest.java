package io.tidemark.pipeline.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.archive.TdeServer;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.convert.Convert;
import io.tidemark.pipeline.maintenance.convert.ConvertReport;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Segments of an outage that have got their normal form since. {@code repair} removes the encrypted object, but never the only
 * one.
 */
@Tag("slow")
final class ConvertedWalTest {
    private static final String FIRST = "00000001000000000000000A";
    private static final String SECOND = "00000001000000000000000B";
    private static final Duration DAY = Duration.ofHours(24);

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void pushWithoutTheKey(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
        server.into(bench);
        TdeServer.takeKey(bench);
        for (String segment : List.of(FIRST, SECOND)) {
            bench.offer(segment, server.raw().get(segment));
            bench.push(segment).block(Duration.ofSeconds(60));
        }
        server.giveKey(bench);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void segmentsAsFound_goADayAfterTheyWereComparedWithTheirNormalForm() {
        convert();
        List<String> before = normalNames();

        RepairReport first = repair(Duration.ZERO, RunMode.APPLY);
        RepairReport early = repair(DAY.minusSeconds(1), RunMode.APPLY);
        assertThat(asFound()).hasSize(2);
        RepairReport dry = repair(DAY, RunMode.DRY_RUN);
        assertThat(asFound()).hasSize(2);
        RepairReport last = repair(DAY, RunMode.APPLY);

        assertThat(List.of(first.objects(), early.objects(), dry.objects(), last.objects()))
                .containsExactly(0L, 0L, 2L, 2L);
        assertThat(first.kept()).singleElement().asString().startsWith("2 converted WAL segments");
        assertThat(last.kept()).isEmpty();
        assertThat(asFound()).isEmpty();
        assertThat(store.names()).noneMatch(name -> name.startsWith("index/compared/"));
        assertThat(normalNames()).isEqualTo(before);
        assertThat(bench.fetch(FIRST).block(Duration.ofSeconds(60))).isInstanceOf(Answer.Found.class);
    }

    @Test
    void segmentsWithoutANormalForm_stay() {
        List<String> before = store.names();

        assertThat(repair(Duration.ZERO, RunMode.APPLY).kept()).isEmpty();
        assertThat(repair(DAY, RunMode.APPLY).objects()).isZero();

        assertThat(store.names()).isEqualTo(before);
    }

    @Test
    void segmentWhoseNormalFormIsAnother_stays() {
        bench.plant(
                store,
                ObjectNames.segment(server.system(), WalFixtures.name(FIRST)),
                server.plain().get(SECOND),
                Facts.WAL);

        assertThat(repair(Duration.ZERO, RunMode.APPLY).kept())
                .singleElement()
                .asString()
                .contains(FIRST + ".tde.", "no intact decrypted copy");
        repair(DAY, RunMode.APPLY);

        assertThat(asFound()).hasSize(2);
    }

    /** The normal form was whole when it was compared, which proves nothing now. */
    @Test
    void segmentWhoseNormalFormIsDamagedMeanwhile_stays() {
        convert();
        repair(Duration.ZERO, RunMode.APPLY);
        String name =
                ObjectNames.segment(server.system(), WalFixtures.name(FIRST)).value();
        byte[] rotten = store.content(name);
        rotten[rotten.length / 2] ^= 1;
        store.plant(name, rotten);

        assertThat(repair(DAY, RunMode.APPLY).objects()).isEqualTo(1);

        assertThat(asFound()).singleElement().asString().contains(FIRST);
    }

    @Test
    void segmentThatNobodyCanOpenNow_stays() throws IOException {
        convert();
        repair(Duration.ZERO, RunMode.APPLY);
        TdeServer.takeKey(bench);

        assertThat(repair(DAY, RunMode.APPLY).kept())
                .singleElement()
                .asString()
                .contains("2 WAL segments", "keyring.per");

        assertThat(asFound()).hasSize(2);
    }

    /** For example a certificate that is being renewed, or one that only the archiver's host has. */
    @Test
    void segmentsWhoseKeyCannotBeAskedForFromThisHost_stay_andTheRepairGoesOn() {
        convert();
        PrincipalKeys unusable = new PrincipalKeys(provider -> new NoCertificate(provider.name()));

        assertThat(repair(store, unusable, Duration.ZERO).kept())
                .singleElement()
                .asString()
                .contains("2 WAL segments", "there is no certificate");

        assertThat(asFound()).hasSize(2);
    }

    @Test
    void segmentThatAnotherRepairRemovesMeanwhile_isNoFault() {
        convert();
        repair(Duration.ZERO, RunMode.APPLY);
        String first = asFound().get(0);
        ObjectStore meddled = new ForwardingStore(store) {
            @Override
            public Flux<StoredObject> list(String prefix) {
                return super.list(prefix)
                        .collectList()
                        .doOnNext(listed -> {
                            if (prefix.endsWith("/wal/")) {
                                store.uproot(first);
                            }
                        })
                        .flatMapIterable(listed -> listed);
            }
        };

        RepairReport report = repair(meddled, bench.server().principals(), DAY);

        assertThat(report.kept()).isEmpty();
        assertThat(report.objects()).isEqualTo(1);
        assertThat(asFound()).isEmpty();
    }

    @Test
    void segmentThatTheStoreDoesNotGiveOut_isNamed_andTheRepairGoesOn() {
        convert();
        repair(Duration.ZERO, RunMode.APPLY);
        String first = asFound().get(0);
        ObjectStore archived = FaultyStore.of(
                store, Fault.get().named(first).fails(new AccessRefused("it is in an archive class", null)));

        RepairReport report = repair(archived, bench.server().principals(), DAY);

        assertThat(report.refused()).singleElement().asString().startsWith(first);
        assertThat(asFound()).containsExactly(first);
    }

    @Test
    void noteThatIsDamaged_isMadeAnew() {
        convert();
        repair(Duration.ZERO, RunMode.APPLY);
        List<String> notes = store.names().stream()
                .filter(name -> name.startsWith("index/compared/"))
                .toList();
        assertThat(notes).hasSize(2);
        store.plant(notes.get(0), new byte[100]);

        assertThat(repair(DAY.multipliedBy(2), RunMode.DRY_RUN).objects()).isEqualTo(1);
        assertThat(store.content(notes.get(0))).isEqualTo(new byte[100]);
        assertThat(repair(DAY.multipliedBy(2), RunMode.APPLY).kept())
                .singleElement()
                .asString()
                .startsWith("1 converted WAL segment");
        assertThat(repair(DAY.multipliedBy(3), RunMode.APPLY).objects()).isEqualTo(1);
        assertThat(asFound()).isEmpty();
    }

    private record NoCertificate(String name) implements KeyProvider {
        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return Mono.error(new UsageError("there is no certificate"));
        }
    }

    private void convert() {
        ConvertReport report = new Convert(
                        bench.server().principals(),
                        "tidemark test",
                        new Compress(1, bench.cpu),
                        ArchiveBench.CLOCK,
                        bench.events::add)
                .run(bench.repository("a", store));
        assertThat(report).extracting(ConvertReport::converted).isEqualTo(2L);
    }

    private RepairReport repair(Duration later, RunMode mode) {
        return repair(store, bench.server().principals(), later, mode);
    }

    private RepairReport repair(ObjectStore from, PrincipalKeys principals, Duration later) {
        return repair(from, principals, later, RunMode.APPLY);
    }

    private RepairReport repair(ObjectStore from, PrincipalKeys principals, Duration later, RunMode mode) {
        RepairReport report = ConvertedWal.run(
                bench.repository("a", from),
                principals,
                bench.events::add,
                new MarkWriter(new Compress(1, bench.cpu), "tidemark test", Clock.offset(ArchiveBench.CLOCK, later)),
                mode);
        assertThat(report).isNotNull();
        return report;
    }

    private List<String> asFound() {
        return store.names().stream()
                .filter(name -> name.contains(".tde.") && !name.startsWith("index/"))
                .toList();
    }

    private List<String> normalNames() {
        return store.names().stream().filter(name -> !name.contains(".tde.")).toList();
    }
}
