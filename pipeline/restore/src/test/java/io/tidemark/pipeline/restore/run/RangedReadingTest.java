package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.files.ChunkRun;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.ManualTimer;
import io.tidemark.sinks.testing.RecordingStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Packs are read in ranges of the configured size, as many at once as configured, and no byte is read twice. */
final class RangedReadingTest {
    private static final int MIB = 1 << 20;
    private static final Header HEADER =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    private final TestRepository repository = new TestRepository();
    private final ManualTimer clock = new ManualTimer();

    @TempDir
    private Path scratch;

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    /** The file has twelve chunks of 1 MiB. They cannot be compressed, so each takes a little more than 1 MiB. */
    @ParameterizedTest
    @CsvSource({"4, 3, 4", "4, 1, 4", "64, 8, 1", "1, 5, 12"})
    @Tag("slow")
    void largeFile_isReadInRangesOfTheSizeSoManyAtOnce(int rangeMib, int parallel, int ranges) throws Exception {
        byte[] content = RandomContent.random(12 * MIB, 5);
        TestBackup.ofDirectory(HEADER).file("base/5/1", content).store(repository);
        repository.wal(1, 3, 4);
        boolean[] slow = new boolean[1];
        Mono<Void> second = Mono.delay(Duration.ofSeconds(1), clock).then();
        RecordingStore store =
                new RecordingStore(repository.store(), Mono.defer(() -> slow[0] ? second : Mono.empty()));
        CountedStore counted = new CountedStore(store);
        Path target = scratch.resolve("data");
        RestorePlan plan = Running.plan(RestoreRequest.latest(target), Sources.of(repository, "local", counted));
        store.taken();
        slow[0] = true;
        long longest = rangeMib == 1 ? MIB + 4096 : (long) rangeMib * MIB;

        run(plan, new RangeReading((long) rangeMib * MIB, parallel));

        List<String> ofPack = store.taken().stream()
                .filter(request -> request.contains("/pack/"))
                .toList();
        List<Long> large = store.ranges().stream()
                .map(range -> range.length())
                .filter(length -> length > MIB / 2)
                .toList();
        assertThat(target.resolve("base/5/1")).hasBinaryContent(content);
        assertThat(large).hasSize(ranges).allMatch(length -> length <= longest + 2L * SealGeometry.SEGMENT_BYTES);
        assertThat(ofPack.stream().filter(request -> request.endsWith(" 0+40")))
                .as("the header of the pack, once")
                .hasSize(1);
        assertThat(counted.most.get())
                .as("ranges under way at once, small files' among them")
                .isBetween(Math.min(parallel, ranges), parallel);
    }

    @Test
    void runs_joinNeighbouringChunksOnly() {
        ChunkReference first = new ChunkReference(1, 0, 100, 200);
        ChunkReference second = new ChunkReference(1, 100, 50, 200);
        ChunkReference apart = new ChunkReference(1, 151, 50, 200);
        ChunkReference elsewhere = new ChunkReference(2, 201, 50, 200);

        List<ChunkRun> runs = ChunkRun.of(List.of(elsewhere, second, apart, first), 1000);

        assertThat(runs)
                .extracting(ChunkRun::chunks)
                .containsExactly(List.of(first, second), List.of(apart), List.of(elsewhere));
        assertThat(runs.get(0).range().offset()).isZero();
        assertThat(runs.get(0).range().length()).isEqualTo(150);
        assertThat(ChunkRun.of(List.of(first, second), 149)).hasSize(2);
        assertThat(ChunkRun.of(List.of(first), 10))
                .as("a chunk that is longer, alone")
                .hasSize(1);
        assertThat(ChunkRun.of(List.of(), 10)).isEmpty();
    }

    @Test
    void reading_keepsWithinTheMemory() {
        assertThat(RangeReading.within(256L * MIB, 8L * MIB, 8)).isEqualTo(new RangeReading(8L * MIB, 8));
        assertThat(RangeReading.within(64L * MIB, 8L * MIB, 8)).isEqualTo(new RangeReading(8L * MIB, 3));
        assertThat(RangeReading.within(16L * MIB, 64L * MIB, 8)).isEqualTo(new RangeReading(4L * MIB, 1));
    }

    /** Lets a second pass whenever the restore waits, so that all requests which it can send at once are under way. */
    private void run(RestorePlan plan, RangeReading reading) throws Exception {
        FutureTask<Restored> restore = new FutureTask<>(
                () -> Running.restore(reading, EventLog.silent()).run(plan, List.of(), Progress.silent(), anew -> {}));
        Thread thread = new Thread(restore);
        thread.setDaemon(true);
        thread.start();
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!restore.isDone() && end - System.nanoTime() > 0) {
            if (thread.getState() == Thread.State.TIMED_WAITING) {
                clock.advanceTimeBy(Duration.ofSeconds(1));
            }
            thread.join(1);
        }
        assertThat(restore.isDone()).as("done").isTrue();
        assertThat(restore.get().plan()).isSameAs(plan);
    }

    /** Counts how many ranges of packs are read at the same time, without the headers of the packs. */
    private static final class CountedStore extends ForwardingStore {
        private final AtomicInteger underWay = new AtomicInteger();
        private final AtomicInteger most = new AtomicInteger();

        CountedStore(ObjectStore store) {
            super(store);
        }

        @Override
        public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
            if (!name.value().contains("/pack/") || range.length() == SealGeometry.HEADER_BYTES) {
                return store().get(name, range);
            }
            return store().get(name, range)
                    .doOnSubscribe(begun -> most.accumulateAndGet(underWay.incrementAndGet(), Math::max))
                    .doOnTerminate(underWay::decrementAndGet);
        }
    }
}
