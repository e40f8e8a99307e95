package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.repository.stage.DurableFile.Synchronising;
import io.tidemark.pipeline.repository.stage.FileStamp;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** Segments that are written into pg_wal before their server asks for them. The server gets the same bytes as without that. */
@Tag("slow")
final class WrittenAheadTest {
    private static final String ENCRYPTED = "00000001000000000000000A";
    private static final Path RECOVERED = Path.of("pg_wal", "RECOVERYXLOG");

    private final MemoryStore store = new MemoryStore("memory:a");
    private ArchiveBench bench;
    private StandInServer server;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
        server = new StandInServer(bench.data);
    }

    @AfterEach
    void close() {
        server.close();
        bench.close();
    }

    @Test
    void plainSegment_waitsUnderANameOfOurs_andIsOnlyRenamed() throws IOException {
        byte[] segment = stored();
        bench.events.clear();

        HeldSegment held = written(SEGMENT);
        Path file = server.temporaryFiles().get(0);
        FileStamp before = FileStamp.of(file);
        store.names().forEach(store::uproot);
        assertThat(file.toFile().getName()).matches("xlogtemp[.]tidemark-ahead-[0-9a-f]{16}");
        assertThat(bench.told()).as("before the server has asked").isEmpty();

        assertThat(delivered(held, request(SEGMENT))).isEqualTo(new Found("a"));
        assertThat(bench.fetched()).isEqualTo(segment);
        assertThat(FileStamp.of(bench.data.resolve(RECOVERED))).isEqualTo(before);
        assertThat(server.temporaryFiles()).isEmpty();
        assertThat(bench.told()).containsExactly(ArchiveEvent.FETCHED.code());
    }

    @Test
    void file_isNotDeliveredForAnotherTimeline() throws Exception {
        stored();

        requireRefused(written(SEGMENT), request("00000002" + SEGMENT.substring(8)));
    }

    @Test
    void file_isNotDelivered_whenTheServersTimelineHasLeftInsideOfIt() throws Exception {
        stored();
        FetchRequest whole = request(SEGMENT);
        BranchPoints left = new BranchPoints(
                TimelineId.of(2),
                new TreeMap<>(Map.of(
                        TimelineId.FIRST,
                        WalSegmentName.parse(SEGMENT).start(bench.segmentSize).plus(8192))));

        requireRefused(written(SEGMENT), new FetchRequest(whole.file(), RECOVERED, whole.rules(), left));
    }

    /** That destination may be on another file system, and nobody would make the file durable. */
    @Test
    void file_isNotDeliveredToAnotherCaller() throws Exception {
        stored();

        requireRefused(
                written(SEGMENT),
                new FetchRequest(
                        request(SEGMENT).file(),
                        Path.of("elsewhere"),
                        new RecoveryRules(null, null, ChosenBranch.none()),
                        BranchPoints.none()));
        assertThat(bench.data.resolve("elsewhere")).doesNotExist();
    }

    @Test
    void file_isNotDelivered_afterTheRulesForRewritingHaveChanged() throws Exception {
        stored();
        HeldSegment held = written(SEGMENT);

        restored(RestoredTablespaces.Location.INSIDE);

        requireRefused(held, request(SEGMENT));
    }

    @Test
    void file_isNotDelivered_afterSomebodyHasChangedIt() throws Exception {
        stored();
        HeldSegment held = written(SEGMENT);

        Files.write(server.temporaryFiles().get(0), new byte[100]);

        requireRefused(held, request(SEGMENT));
    }

    @Test
    void file_isNotDelivered_forACallThatALaterOneHasEnded() throws Exception {
        stored();
        Admission ended = rename -> {
            throw new Busy("a later call has come");
        };

        StepVerifier.create(bench.fetcher().deliver(written(SEGMENT), request(SEGMENT), ended))
                .verifyError(Busy.class);

        assertThat(bench.data.resolve(RECOVERED)).doesNotExist();
        server.awaitTemporaryFiles(0);
    }

    @Test
    void damagedObject_leavesNoFile() throws Exception {
        stored();
        String name = store.names().stream()
                .filter(one -> one.endsWith(SEGMENT))
                .findFirst()
                .orElseThrow();
        byte[] sealed = store.content(name).clone();
        sealed[sealed.length - 1] ^= 1;
        store.plant(name, sealed);

        StepVerifier.create(bench.fetcher().ahead(request(SEGMENT))).verifyComplete();

        server.awaitTemporaryFiles(0);
    }

    @Test
    void file_goesAway_whenItsServerStopsOrIsKilled() throws Exception {
        stored();
        HeldSegment first = written(SEGMENT);
        server.says("stopping");
        server.awaitTemporaryFiles(0);
        requireRefused(first, request(SEGMENT));

        server.says("starting");
        HeldSegment second = written(SEGMENT);
        server.close();
        server.awaitTemporaryFiles(0);
        requireRefused(second, request(SEGMENT));
    }

    @Test
    void file_givesWay_whenTheDiskGetsShort_andNoOtherIsBegun() throws Exception {
        AtomicLong free = new AtomicLong(1L << 30);
        WritingAhead rules =
                new WritingAhead(bench.origin(), bench.server(), free::get, bench.files, new SecureRandom());
        try (AheadFile file = rules.begin(request(SEGMENT)).orElseThrow()) {
            awaitDone(file.writer(Synchronising.CONTENT_HERE).write(Bytes.cut(new byte[100], 100)));
            assertThat(server.temporaryFiles()).hasSize(1);

            free.set(255L << 20);

            server.awaitTemporaryFiles(0);
            assertThatThrownBy(() -> file.moveTo(request(SEGMENT), bench.data.resolve(RECOVERED)))
                    .isInstanceOf(IOException.class);
            assertThat(rules.begin(request(SEGMENT))).isEmpty();
        }
    }

    /** pg_rewind runs restore_command too, and fails if a file disappears that it has listed. */
    @Test
    void filesOfAKilledDaemon_areRemovedForTheServerOnly() throws IOException {
        Files.createFile(bench.data.resolve("pg_wal/xlogtemp.tidemark-ahead-0123456789abcdef"));
        Files.createFile(bench.data.resolve("pg_wal/xlogtemp.tidemark-ahead-fedcba9876543210.part"));
        Path other = Files.createFile(bench.data.resolve("pg_wal/xlogtemp.promotion-waits"));

        awaitDone(bench.fetcher()
                .removeWrittenAhead(new FetchRequest(
                        request(SEGMENT).file(),
                        Path.of("pg_wal", SEGMENT),
                        new RecoveryRules(null, null, ChosenBranch.none()),
                        BranchPoints.none())));
        assertThat(server.temporaryFiles()).hasSize(3);

        awaitDone(bench.fetcher().removeWrittenAhead(request(SEGMENT)));
        assertThat(server.temporaryFiles()).containsExactly(other);
    }

    /** The replay before this segment may still put files at the tablespace's place. */
    @Test
    void segmentThatCreatesATablespace_waitsInMemory() throws Exception {
        String first = "000000010000000000000001";
        byte[] path = bench.data.resolveSibling("fast").toString().getBytes(StandardCharsets.UTF_8);
        MadeWal made = MadeWal.ofDefaults();
        made.record(
                5,
                0,
                ByteBuffer.allocate(path.length + 5)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(16_400)
                        .put(path)
                        .array());
        made.switched();
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        push(first, made.bytes());
        restored(RestoredTablespaces.Location.ORIGINAL);

        requireInMemory(first);
    }

    @Test
    void segmentOfAServerThatEncrypts_waitsEncrypted() throws IOException {
        TdeServer tde = encrypting();

        HeldSegment held = written(ENCRYPTED);

        assertThat(server.temporaryFiles().get(0)).hasBinaryContent(tde.raw().get(ENCRYPTED));
        assertThat(delivered(held, request(ENCRYPTED))).isEqualTo(new Found("a"));
        assertThat(bench.fetched()).isEqualTo(tde.raw().get(ENCRYPTED));
    }

    @Test
    void encryptedFile_isNotDelivered_afterTheServersRangesHaveChanged() throws Exception {
        TdeServer tde = encrypting();
        HeldSegment held = written(ENCRYPTED);

        tde.anotherRange(bench, ENCRYPTED).close();

        requireRefused(held, request(ENCRYPTED));
    }

    @Test
    void segmentThatAServerWithPgTdeGetsInPlain_waitsInMemory() throws Exception {
        TdeServer tde = encrypting();

        try (WalRangeTable later = tde.freshRange(bench, "00000001000000000000000B")) {
            assertThat(later.at(TdeServer.start(ENCRYPTED))).isEmpty();
            requireInMemory(ENCRYPTED);
        }
        Files.delete(bench.data.resolve("pg_tde/wal_keys"));
        requireInMemory(ENCRYPTED);
    }

    @Test
    void segmentThatAServerWithPgTdeGetsInPlain_isNotWrittenByABatch() throws Exception {
        TdeServer tde = encrypting();
        Path waiting = Path.of("pg_wal", "waiting.wal");
        FetchRequest request = request(ENCRYPTED).forSegment(WalSegmentName.parse(ENCRYPTED), waiting);

        tde.freshRange(bench, "00000001000000000000000B").close();
        assertThat(await(bench.fetcher().aheadIntoFile(request))).isFalse();
        Files.delete(bench.data.resolve("pg_tde/wal_keys"));
        assertThat(await(bench.fetcher().aheadIntoFile(request))).isFalse();

        assertThat(bench.data.resolve(waiting)).doesNotExist();
    }

    @Test
    void segmentWhoseKeyIsAway_waitsInMemory() throws Exception {
        encrypting();

        TdeServer.takeKey(bench);

        requireInMemory(ENCRYPTED);
    }

    private TdeServer encrypting() throws IOException {
        TdeServer tde = TdeServer.basic();
        tde.into(bench);
        push(ENCRYPTED, tde.raw().get(ENCRYPTED));
        return tde;
    }

    private byte[] stored() throws IOException {
        byte[] segment = ArchiveBench.segment(SEGMENT, 1);
        push(SEGMENT, segment);
        return segment;
    }

    private void push(String name, byte[] segment) throws IOException {
        bench.offer(name, segment);
        awaitDone(bench.push(name));
    }

    private void restored(RestoredTablespaces.Location where) throws IOException {
        Files.write(
                bench.data.resolve(RestoredTablespaces.FILE),
                new RestoredTablespaces(where, TimelineId.FIRST).content());
    }

    private HeldSegment written(String name) {
        HeldSegment held = await(bench.fetcher().ahead(request(name)));
        assertThat(held.isWritten()).isTrue();
        return held;
    }

    private void requireInMemory(String name) throws Exception {
        try (HeldSegment held = await(bench.fetcher().ahead(request(name)))) {
            assertThat(held.isWritten()).isFalse();
            server.awaitTemporaryFiles(0);
        }
    }

    private void requireRefused(HeldSegment held, FetchRequest request) throws Exception {
        StepVerifier.create(bench.fetcher().deliver(held, request, Admission.always()))
                .verifyError(IOException.class);
        assertThat(bench.data.resolve(RECOVERED)).doesNotExist();
        server.awaitTemporaryFiles(0);
    }

    private Answer delivered(HeldSegment held, FetchRequest request) {
        return await(bench.fetcher().deliver(held, request, Admission.always()));
    }

    private static FetchRequest request(String name) {
        return new FetchRequest(
                WalFileName.parse(name).orElseThrow(),
                RECOVERED,
                new RecoveryRules(null, null, ChosenBranch.none()),
                BranchPoints.none());
    }
}
