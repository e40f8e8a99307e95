package io.tidemark.pipeline.backup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.source.BackupBench;
import io.tidemark.pipeline.backup.source.FakeCluster;
import io.tidemark.pipeline.backup.source.Shelf;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.verify.Verify;
import io.tidemark.pipeline.maintenance.verify.VerifyReport;
import io.tidemark.pipeline.maintenance.verify.VerifyRequest;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.ReadOnlyStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** What {@code verify} calls damage and what it does not, for faults that no changed byte in a repository can make. */
@Tag("slow")
final class VerifiedBackupTest {
    private static final int SEGMENTS = 36;
    private static final Lsn START = Lsn.parse("0/1100000");

    private final MemoryStore store = new MemoryStore();
    private BackupBench bench;
    private Shelf shelf;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        shelf = bench.shelf("local", store, Requirement.REQUIRED);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private VerifyReport verify(Shelf of, ObjectStore through, Share share) {
        return verify(of, through, share, VerifyRequest.Digests.SAMPLED);
    }

    private VerifyReport verify(Shelf of, ObjectStore through, Share share, VerifyRequest.Digests digests) {
        VerifyRequest request = new VerifyRequest(null, null, null, share, 3, bench.scratch(""), digests);
        return new Verify(
                        of.repository(through, bench.cpu()),
                        Shelf.SYSTEM,
                        request,
                        new Verify.Tools(Clock.fixed(BackupBench.NOW, ZoneOffset.UTC), bench.cpu(), Progress.silent()))
                .run(List.of())
                .orElseThrow();
    }

    private VerifyReport verify() {
        return verify(shelf, store, Share.WHOLE);
    }

    private static List<Damage> damage(VerifyReport report) {
        return report.damage().findings().stream()
                .map(KnownDamage.Finding::damage)
                .toList();
    }

    private static WalSegmentName segment(int number) {
        return WalSegmentName.of(TimelineId.FIRST, START.plus((long) number << 20), FakeCluster.SEGMENT);
    }

    /** Returns WAL whose records cross all borders. */
    private static byte[] wal(int recordBytes) {
        MadeWal wal = MadeWal.from(START);
        while (wal.position().distanceFrom(START) < (long) SEGMENTS << 20) {
            wal.record(RmgrId.XLOG.number(), 0x20, new byte[recordBytes]);
        }
        return wal.wholeSegments();
    }

    private void archive(byte[] wal, int from, int to) {
        for (int number = from; number < to; number++) {
            awaitDone(bench.put(
                    shelf,
                    ObjectNames.segment(Shelf.SYSTEM, segment(number)),
                    "wal",
                    Arrays.copyOfRange(wal, number << 20, (number + 1) << 20)));
        }
    }

    /** Segment 15 begins a stretch, which another thread or machine reads. */
    @ParameterizedTest
    @ValueSource(ints = {7, 15})
    void segmentsOfAnotherHistory_breakTheChain(int first) {
        bench.run();
        archive(wal(30_000), 0, first);
        archive(wal(31_000), first, SEGMENTS);

        assertThat(damage(verify())).singleElement().satisfies(damage -> {
            assertThat(damage.kind()).isEqualTo(Damage.Kind.BROKEN_CHAIN);
            assertThat(damage.why()).contains(segment(first).toString());
        });
    }

    @Test
    void recordThatWasArchivedWithAWrongCrc_isFound() {
        bench.run();
        byte[] wal = wal(30_000);
        wal[(20 << 20) + 500_000] ^= 1;
        archive(wal, 0, SEGMENTS);

        VerifyReport report = verify();

        assertThat(damage(report)).extracting(Damage::kind).containsExactly(Damage.Kind.BAD_RECORD);
        assertThat(report.damage().blocks(segment(20))).isTrue();
    }

    @Test
    void fourShards_readEachPackOnce_andOnlyWalAtTheirBordersTwice() throws IOException {
        bench.run();
        bench.cluster.relation("base/5/17000", 0, 100);
        bench.run();
        archive(wal(30_000), 0, SEGMENTS);
        Map<String, Integer> reads = new ConcurrentHashMap<>();
        ObjectStore counting = new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return super.get(name).doOnSubscribe(any -> reads.merge(name.value(), 1, Integer::sum));
            }
        };

        for (int shard = 1; shard <= 4; shard++) {
            assertThat(damage(verify(shelf, counting, new Share(shard, 4)))).isEmpty();
        }

        for (String name : shelf.names()) {
            if (name.contains("/pack/") || name.contains("/wal/")) {
                boolean isBorder = name.endsWith(segment(15).toString())
                        || name.endsWith(segment(31).toString());
                assertThat(reads.get(name)).as(name).isEqualTo(isBorder ? 2 : 1);
            }
        }
    }

    /** The second repository gets page digests under the first one's key, so every byte is authentic and no digest is right. */
    @Test
    void chunkThatBackupsOfBothFormatsNeed_isComparedWithBothPageLists() {
        bench.run();
        bench.settings = bench.settings.in(BackupFormat.SECOND);
        bench.run();

        assertThat(damage(verify(shelf, store, Share.WHOLE, VerifyRequest.Digests.ALL)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void pagesThatDoNotHaveTheirDigests_areCorrupt(BackupFormat format) {
        bench.settings = bench.settings.in(format);
        MemoryStore other = new MemoryStore();
        Shelf second = bench.shelf("second", other, Requirement.REQUIRED);
        BackupLabel label = bench.run().header().label();

        VerifyReport report = verify(second, other, Share.WHOLE);

        assertThat(damage(report)).isNotEmpty().allMatch(damage -> damage.why().contains("does not have the pages"));
        assertThat(report.damage().affects(label)).isTrue();
        assertThat(damage(verify())).isEmpty();
    }

    @Test
    void corruptPartThatOnlyTheOlderBackupNeeds_sparesTheNewerOne() throws IOException {
        bench.settings = new BackupSettings(3, 4, 64 << 20, 1, 2_000, bench.scratch(""), "tidemark test");
        BackupLabel older = bench.run().header().label();
        Map<Integer, ManifestLine.Pack> packs =
                Map.of(1, (ManifestLine.Pack) shelf.manifest(older).get(1));
        ChunkReference chunk = ((LayoutChunk.Stored) shelf.layout(packs, shelf.file(older, "base/5/16432"))
                        .chunks()
                        .get(0))
                .reference();
        Files.delete(bench.cluster.path("base/5/16432"));
        BackupLabel newer = bench.run().header().label();
        flip(ObjectNames.pack(Shelf.SYSTEM, older, 1), (int) chunk.offset() + chunk.storedLength() / 2);

        KnownDamage known = verify().damage();

        assertThat(known.findings())
                .singleElement()
                .extracting(KnownDamage.Finding::backups)
                .isEqualTo(List.of(older));
        assertThat(new Inventory(shelf.objects(), Shelf.SYSTEM).damage().affects(newer))
                .isFalse();
    }

    @Test
    void quickRun_readsEverything_andRecordsNothing() {
        bench.run();
        archive(wal(30_000), 0, 3);
        List<ObjectName> before = awaitList(store.list("").map(StoredObject::name));

        VerifyReport quick = verify(shelf, store, Share.WHOLE, VerifyRequest.Digests.NONE);

        assertThat(quick.isQuick()).isTrue();
        assertThat(damage(quick)).isEmpty();
        assertThat(awaitList(store.list("").map(StoredObject::name))).isEqualTo(before);
        assertThat(quick.objects()).isEqualTo(verify().objects());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/pack/", "/manifest", "/wal/"})
    void quickRun_thatMeetsAChangedByte_saysWhatAFullRunSays(String kind) {
        bench.run();
        archive(wal(30_000), 0, 3);
        StoredObject object = await(
                store.list("").filter(one -> one.name().value().contains(kind)).last());
        flip(object.name(), (int) object.sizeBytes() - 20);

        VerifyReport quick = verify(shelf, store, Share.WHOLE, VerifyRequest.Digests.NONE);

        assertThat(quick.isQuick()).isFalse();
        assertThat(damage(quick))
                .extracting(damage -> damage.object().objectName())
                .containsExactly(object.name());
        assertThat(quick.damage().findings()).isEqualTo(verify().damage().findings());
    }

    @Test
    void quickRun_doesNotEndARecordOfDamageThatItCannotSee() {
        MemoryStore other = new MemoryStore();
        Shelf second = bench.shelf("second", other, Requirement.REQUIRED);
        bench.run();
        assertThat(damage(verify(second, other, Share.WHOLE, VerifyRequest.Digests.NONE)))
                .isEmpty();
        assertThat(damage(verify(second, other, Share.WHOLE))).isNotEmpty();

        assertThat(damage(verify(second, other, Share.WHOLE, VerifyRequest.Digests.NONE)))
                .isNotEmpty();
    }

    private void flip(ObjectName object, int at) {
        byte[] content = store.content(object.value());
        content[at] ^= 1;
        store.plant(object.value(), content);
    }

    @Test
    void identityThatMayOnlyRead_findsTheDamage_andSaysThatItRecordedNothing() {
        flip(ObjectNames.pack(Shelf.SYSTEM, bench.run().header().label(), 2), 100);
        List<String> before = shelf.names();

        VerifyReport report = verify(shelf, new ReadOnlyStore(store, "only reading"), Share.WHOLE);

        assertThat(damage(report)).hasSize(1);
        assertThat(report.notRecorded()).contains("only reading");
        assertThat(shelf.names()).isEqualTo(before);
    }

    @Test
    void storeThatFails_orChangesAByteOnce_isNoDamage() {
        ObjectName pack = ObjectNames.pack(Shelf.SYSTEM, bench.run().header().label(), 2);
        AtomicInteger reads = new AtomicInteger();
        ObjectStore unsteady = new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return switch (name.equals(pack) ? reads.incrementAndGet() : 0) {
                    case 1 -> Flux.error(new StoreUnavailable("timed out", null));
                    case 2 -> super.get(ObjectName.of(name.value().replace("02/00000002", "01/00000001")));
                    default -> super.get(name);
                };
            }
        };

        assertThatThrownBy(() -> verify(shelf, unsteady, Share.WHOLE)).isInstanceOf(StoreUnavailable.class);
        assertThat(damage(verify(shelf, unsteady, Share.WHOLE))).isEmpty();
        assertThat(shelf.names()).noneMatch(name -> name.contains("/damage/"));
    }

    @Test
    void objectOfANewerFormat_isNotChecked_andNoDamage() {
        bench.run();
        awaitDone(shelf.objects()
                .put(
                        ObjectNames.segment(Shelf.SYSTEM, segment(0)),
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(wal(30_000), 0, 1 << 20),
                                digest -> Facts.of("wal", digest, BackupBench.NOW, "tidemark 9")
                                        .with("format", 2),
                                shelf.objects().compress(1))));

        VerifyReport report = verify();

        assertThat(damage(report)).isEmpty();
        assertThat(report.unchecked()).singleElement().isInstanceOf(NotInThisVersion.class);
    }

    @Test
    void recordOfDamage_thatNoKeyOpens_countsForNothing() {
        ObjectName pack = ObjectNames.pack(Shelf.SYSTEM, bench.run().header().label(), 2);
        flip(pack, 100);
        verify();
        store.plant(new ProofName.OfDamage(Shelf.SYSTEM, pack, 2).objectName().value(), new byte[200]);

        assertThat(new Inventory(shelf.objects(), Shelf.SYSTEM).damage().findings())
                .hasSize(1);
        flip(pack, 100);
        assertThat(damage(verify())).isEmpty();
        assertThat(new Inventory(shelf.objects(), Shelf.SYSTEM).damage().isEmpty())
                .isTrue();
    }

    /** Only a fault of the writer makes such an object. */
    @Test
    void authenticSegmentWithAWrongSha256_isFoundByADeepRun_andNoOtherRunEndsThatRecord() {
        bench.run();
        awaitDone(shelf.objects()
                .put(
                        ObjectNames.segment(Shelf.SYSTEM, segment(0)),
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(wal(30_000), 0, 1 << 20),
                                digest -> Facts.of(
                                        "wal",
                                        new ContentDigest("0".repeat(64), digest.sizeBytes()),
                                        BackupBench.NOW,
                                        "tidemark test"),
                                shelf.objects().compress(1))));

        assertThat(damage(verify())).isEmpty();
        assertThat(damage(verify(shelf, store, Share.WHOLE, VerifyRequest.Digests.ALL)))
                .singleElement()
                .satisfies(damage -> assertThat(damage.why()).contains("sha256"));
        assertThat(damage(verify())).hasSize(1);
    }

    @Test
    void conflictingWalElsewhere_hidesNoBreak() {
        bench.run();
        archive(wal(30_000), 0, 15);
        archive(wal(31_000), 15, SEGMENTS);
        awaitDone(bench.put(
                shelf,
                ObjectNames.rival(
                        Shelf.SYSTEM, segment(3).timeline(), segment(3).toString(), "0123456789abcdef"),
                "wal",
                Arrays.copyOfRange(wal(32_000), 3 << 20, 4 << 20)));

        assertThat(damage(verify())).extracting(Damage::kind).containsExactly(Damage.Kind.BROKEN_CHAIN);
    }
}
