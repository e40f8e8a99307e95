package io.tidemark.pipeline.daemon.fetch;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Answer.Absent;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.archive.StandInServer;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.runtime.MemoryBudget;
import io.tidemark.pipeline.runtime.MemoryBudget.Lease;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Recovery through the daemon. The next segments are in memory when they are asked for, and a failure ahead of time never
 * changes an answer.
 */
@Tag("slow")
final class FetchAheadTest {
    private static final int MIB = 1 << 20;

    private final MemoryStore store = new MemoryStore("memory:a");
    private final VirtualTimeScheduler timer = VirtualTimeScheduler.create();
    private final MemoryBudget memory = new MemoryBudget(100 * MIB);
    private final FetchAhead ahead = new FetchAhead(memory, timer);
    private final Disposable.Composite running = Disposables.composite();
    private ArchiveBench bench;

    @TempDir
    Path directory;

    @BeforeEach
    void open() throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
    }

    @AfterEach
    void close() {
        running.dispose();
        ahead.close();
        bench.close();
        assertThat(memory.free()).as("memory that was given back").isEqualTo(memory.total());
    }

    @Test
    void nextSegment_comesFromMemory_whileTheRepositoryIsAway() throws Exception {
        stored(1, 1, 2);
        fetched(segment(1, 1));
        await(() -> ahead.waitingSegments() == 1);
        store.names().forEach(store::uproot);

        assertThat(fetched(segment(1, 2))).isEqualTo(new Found("a"));
        assertThat(bench.fetched()).isEqualTo(content(1, 2));
    }

    @Test
    void firstSegmentsOfARestore_waitInMemoryForItsServer() throws Exception {
        stored(1, 1, 6);
        ahead.expect(
                bench.origin(),
                List.of(),
                bench.fetcher(),
                WalSegmentName.parse(segment(1, 1)),
                request(segment(1, 1)).rules());
        await(() -> ahead.waitingSegments() == 4);
        store.names().forEach(store::uproot);
        timer.advanceTimeBy(Duration.ofMinutes(10));

        assertThat(fetched(segment(1, 1))).isEqualTo(new Found("a"));
        assertThat(bench.fetched()).isEqualTo(content(1, 1));
    }

    @Test
    void recovery_getsEverySegmentInItsTurn_andMoreAreFetchedAheadWhileItGoesOn() throws Exception {
        int last = 7;
        stored(1, 1, last);
        for (int i = 1; i <= last; i++) {
            assertThat(fetched(segment(1, i))).isEqualTo(new Found("a"));
            assertThat(bench.fetched()).isEqualTo(content(1, i));
            int expected = Math.min(last - i, 1 << (i - 1));
            await(() -> ahead.waitingSegments() == expected);
        }
        await(() -> memory.free() == memory.total());
    }

    @Test
    void lookAheadThatFailed_isForgotten_andTheSegmentIsFetchedWhenItIsAskedFor() throws Exception {
        AwayOnce away = new AwayOnce(store, segment(1, 2));
        over(away);
        stored(1, 1, 2);
        assertThat(fetched(segment(1, 1))).isEqualTo(new Found("a"));
        await(() -> away.asked.get() > 0 && memory.free() == memory.total());

        assertThat(fetched(segment(1, 2))).isEqualTo(new Found("a"));
    }

    @Test
    void segmentThatComesLater_isNotRememberedAsAbsent() throws Exception {
        stored(1, 1, 1);
        fetched(segment(1, 1));
        await(() -> memory.free() == memory.total());
        assertThat(fetched(segment(1, 2))).isEqualTo(new Absent());

        stored(1, 2, 2);

        assertThat(fetched(segment(1, 2))).isEqualTo(new Found("a"));
    }

    /**
     * PostgreSQL has restored the history file before it replays. It asks for the newer timeline first, as soon as that has
     * begun.
     */
    @Test
    void switchOfTheTimeline_isFollowedAhead() throws Exception {
        stored(1, 1, 3);
        stored(2, 3, 5);
        Files.write(bench.data.resolve("pg_wal/00000002.history"), "1\t0/380000\tx\n".getBytes(US_ASCII));
        fetched(segment(1, 2));
        await(() -> ahead.waitingSegments() == 1);
        store.names().forEach(store::uproot);

        assertThat(fetched(segment(2, 3))).isEqualTo(new Found("a"));
        assertThat(bench.fetched()).isEqualTo(content(2, 3));
    }

    /**
     * The first segment of the new timeline was never archived. PostgreSQL is told so, and finds that of the old timeline in
     * memory.
     */
    @Test
    void segmentThatOnlyTheOldTimelineHas_isFoundAheadToo() throws Exception {
        stored(1, 1, 3);
        Files.write(bench.data.resolve("pg_wal/00000002.history"), "1\t0/380000\tx\n".getBytes(US_ASCII));
        fetched(segment(1, 2));
        await(() -> ahead.waitingSegments() == 1);

        assertThat(fetched(segment(2, 3))).isEqualTo(new Absent());
        store.uproot(store.names().stream()
                .filter(name -> name.endsWith(segment(1, 3)))
                .findFirst()
                .orElseThrow());

        assertThat(fetched(segment(1, 3))).isEqualTo(new Found("a"));
    }

    @Test
    void recoveryThatGoesElsewhere_dropsWhatIsInMemory() throws Exception {
        stored(1, 1, 2);
        stored(1, 30, 30);
        fetched(segment(1, 1));
        await(() -> ahead.waitingSegments() == 1);

        fetched(segment(1, 30));

        await(() -> memory.free() == memory.total());
    }

    @Test
    void callThatNamesOtherRepositories_getsNothingOfThese() throws Exception {
        stored(1, 1, 2);
        fetched(segment(1, 1));
        await(() -> ahead.waitingSegments() == 1);
        store.names().forEach(store::uproot);

        assertThat(answer(fetch(List.of("b"), segment(1, 2)))).isEqualTo(new Absent());
    }

    @Test
    void idleMinute_leavesNothingInMemory() throws Exception {
        stored(1, 1, 2);
        fetched(segment(1, 1));
        await(() -> ahead.waitingSegments() == 1);

        timer.advanceTimeBy(Duration.ofSeconds(61));

        assertThat(memory.free()).isEqualTo(memory.total());
    }

    @Test
    void fullMemory_meansThatSegmentsAreFetchedWhenTheyAreAskedFor() throws Exception {
        stored(1, 1, 3);
        try (Lease all = memory.tryTake(memory.total()).orElseThrow()) {
            for (int i = 1; i <= 3; i++) {
                assertThat(fetched(segment(1, i))).isEqualTo(new Found("a"));
                assertThat(bench.fetched()).isEqualTo(content(1, i));
            }
            assertThat(ahead.waitingSegments()).isZero();
            assertThat(all.bytes()).isEqualTo(memory.total());
        }
    }

    /** The server was killed. Its restore_command lives on beside that of the next server. */
    @Test
    void laterCallForTheSameDestination_endsTheEarlierOne() throws Exception {
        over(FaultyStore.of(store, Fault.get().named(segment(1, 1)).hangs()));
        stored(1, 1, 2);
        Mono<Answer> orphan = fetch(segment(1, 1)).cache();
        running.add(orphan.subscribe(answer -> {}, error -> {}));

        assertThat(fetched(segment(1, 2))).isEqualTo(new Found("a"));

        StepVerifier.create(orphan).expectError(Busy.class).verify(Duration.ofSeconds(60));
        assertThat(bench.fetched()).isEqualTo(content(1, 2));
    }

    @Test
    void segmentsOfARunningServer_waitInAtMostFourFiles_whichAreGoneBeforeItsPromotion() throws Exception {
        stored(1, 1, 9);
        try (StandInServer server = new StandInServer(bench.data)) {
            for (int i = 1; i <= 4; i++) {
                assertThat(fetched(segment(1, i))).isEqualTo(new Found("a"));
                assertThat(bench.fetched()).isEqualTo(content(1, i));
                int expected = Math.min(4, 1 << (i - 1));
                await(() -> ahead.waitingSegments() == expected && memory.free() == memory.total());
                assertThat(server.temporaryFiles()).hasSize(expected);
            }

            assertThat(fetched("00000002.history")).isEqualTo(new Absent());

            assertThat(server.temporaryFiles()).isEmpty();
            assertThat(ahead.waitingSegments()).isZero();
        }
    }

    @Test
    void fileThatIsGone_meansThatItsSegmentIsFetchedAgain() throws Exception {
        stored(1, 1, 2);
        try (StandInServer server = new StandInServer(bench.data)) {
            fetched(segment(1, 1));
            await(() -> ahead.waitingSegments() == 1);

            Files.delete(server.temporaryFiles().get(0));

            assertThat(fetched(segment(1, 2))).isEqualTo(new Found("a"));
            assertThat(bench.fetched()).isEqualTo(content(1, 2));
        }
    }

    @Test
    void firstCall_removesTheFilesOfAnEarlierDaemon() throws Exception {
        stored(1, 1, 1);
        Path left = Files.createFile(bench.data.resolve("pg_wal/xlogtemp.tidemark-ahead-0123456789abcdef"));

        fetched(segment(1, 1));

        assertThat(left).doesNotExist();
    }

    /** Both clusters have segments of the same names. */
    @Test
    void twoClustersOfOneDaemon_eachGetTheirOwnFiles() throws Exception {
        stored(1, 1, 2);
        Recoveries daemon = new Recoveries(memory, timer);
        running.add(daemon);
        try (ArchiveBench other =
                        new ArchiveBench(directory.resolve("other")).required("a", new MemoryStore("memory:b"));
                StandInServer one = new StandInServer(bench.data);
                StandInServer two = new StandInServer(other.data)) {
            for (int i = 1; i <= 2; i++) {
                other.offer(segment(1, i), ArchiveBench.segment(segment(1, i), 100 + i));
                other.push(segment(1, i)).block();
            }
            for (int i = 1; i <= 2; i++) {
                for (ArchiveBench cluster : List.of(bench, other)) {
                    answer(daemon.fetch(cluster.origin(), List.of(), cluster.fetcher(), request(segment(1, i))));
                }
                one.awaitTemporaryFiles(2 - i);
                two.awaitTemporaryFiles(2 - i);
            }

            assertThat(bench.fetched()).isEqualTo(content(1, 2));
            assertThat(other.fetched()).isEqualTo(ArchiveBench.segment(segment(1, 2), 102));
            daemon.dispose();
        }
    }

    /** Fails the first time when this file is read. */
    private static final class AwayOnce extends ForwardingStore {
        private final String file;
        private final AtomicInteger asked = new AtomicInteger();

        AwayOnce(ObjectStore store, String file) {
            super(store);
            this.file = file;
        }

        @Override
        public Flux<ByteBuf> get(ObjectName name) {
            return name.value().endsWith(file) && asked.getAndIncrement() == 0
                    ? Flux.error(new StoreUnavailable("down", null))
                    : store().get(name);
        }
    }

    private void over(ObjectStore other) throws IOException {
        bench.close();
        bench = new ArchiveBench(directory.resolve("data")).required("a", other);
    }

    private void stored(int timeline, int first, int last) throws IOException {
        for (int i = first; i <= last; i++) {
            bench.offer(segment(timeline, i), content(timeline, i));
            bench.push(segment(timeline, i)).block();
        }
    }

    private static String segment(int timeline, int number) {
        return "%08X00000000%08X".formatted(timeline, number);
    }

    private static byte[] content(int timeline, int number) {
        return ArchiveBench.segment(segment(timeline, number), number);
    }

    private static FetchRequest request(String file) {
        return new FetchRequest(
                WalFileName.parse(file).orElseThrow(),
                Path.of("pg_wal", "RECOVERYXLOG"),
                new RecoveryRules(null, null, ChosenBranch.none()),
                BranchPoints.none());
    }

    private Mono<Answer> fetch(String file) {
        return fetch(List.of(), file);
    }

    private Mono<Answer> fetch(List<String> repositories, String file) {
        FetchRequest request = request(file);
        return ahead.fetch(bench.origin(), repositories, bench.fetcher(), request);
    }

    private Answer fetched(String file) {
        return answer(fetch(file));
    }

    private static Answer answer(Mono<Answer> fetch) {
        Answer answer = fetch.block(Duration.ofSeconds(60));
        assertThat(answer).isNotNull();
        return answer;
    }

    private static void await(BooleanSupplier condition) throws TimeoutException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > Duration.ofSeconds(60).toNanos()) {
                throw new TimeoutException("what was fetched ahead did not come to rest");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }
}
