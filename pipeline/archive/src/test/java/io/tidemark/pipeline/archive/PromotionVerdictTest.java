package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.wal.MadeWal;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** A standby with recorded keys of pg_tde asks as PostgreSQL does during a promotion. */
final class PromotionVerdictTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final String SEGMENT = ArchiveBench.SEGMENT;
    private static final WalSegmentName NAME = WalSegmentName.parse(SEGMENT);
    private static final Answer ABSENT = new Answer.Absent();

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private final MadeWal wal = MadeWal.from(NAME.start(SIZE), SIZE.bytes());
    private final AtomicReference<Mono<Void>> opening = new AtomicReference<>(Mono.empty());
    private ArchiveBench bench;
    private WalRangeTable ranges;
    private Path signal;
    private Path ofNewTimeline;
    private Lsn own;

    @BeforeEach
    void runAStandby(@TempDir Path directory) throws IOException {
        bench = server.into(new ArchiveBench(directory.resolve("data"))).followingTimeline(1);
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        bench.probed("a", store, Mono.defer(opening::get).then(Mono.fromSupplier(() -> bench.repository("a", store))));
        ranges = server.freshRange(bench, SEGMENT);
        Files.writeString(bench.data.resolve("postmaster.pid"), "1\n/data\n1000\n");
        signal = Files.createFile(bench.data.resolve("standby.signal"));
        ofNewTimeline = bench.data.resolve("pg_wal/" + NAME.withTimeline(TimelineId.of(2)));
        commit();
        own = wal.position().plus(7).alignedDown(8);
        bench.offer(SEGMENT, encrypted());
    }

    @AfterEach
    void close() {
        ranges.close();
        bench.close();
    }

    @Test
    void withoutTheKey_aStandbyWithAllCommitsIsPromoted() throws IOException {
        wal.restorePoint("no commit", Instant.EPOCH);
        stream();
        TdeServer.takeKey(bench);

        assertThat(bench.fetcher()
                        .forStandby(Mono.just(own), null)
                        .fetch(new FetchRequest(new WalFileName.Segment(NAME), Path.of("x"), null))
                        .block())
                .isEqualTo(ABSENT);
        assertThat(bench.events).as("with a known position").isEmpty();
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(bench.told()).as("with an unknown one").containsExactly("TM-ARC-015");
        requirePromoted();
    }

    @Test
    void withoutTheKey_aStandbyThatLacksACommitGetsNothing_andStaysAStandby() throws IOException {
        commit();
        TdeServer.takeKey(bench);

        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
        requireRefused("has more of " + SEGMENT);
    }

    @Test
    void doubt_isJudgedByWhatTheStoreSaysAtTheLastStep() throws IOException {
        askInDoubt();
        requireRefused("403");

        opening.set(Mono.empty());
        requirePromoted();
    }

    @Test
    void standbyThatAlsoHasRecoverySignal_isJudgedToo() throws IOException {
        Files.createFile(bench.data.resolve("recovery.signal"));
        askInDoubt();
        commit();
        opening.set(Mono.empty());

        requireRefused("has more of");
    }

    @Test
    void commitAfterARecoveryTarget_isNotMissed() throws IOException {
        askInDoubt();
        commit();
        opening.set(Mono.empty());
        requireRefused("has more of");

        Files.writeString(
                bench.data.resolve("postmaster.opts"), "postgres \"-c\" \"recovery_target_lsn=" + own + "\"\n");
        requirePromoted();
    }

    @Test
    void lastStepThatIsKilled_leavesAStandby_andCanBeRepeated() throws Exception {
        askInDoubt();
        CountDownLatch asked = new CountDownLatch(1);
        opening.set(Mono.<Void>never().doOnSubscribe(any -> asked.countDown()));
        Disposable killed = lastStep().subscribe();
        asked.await();
        killed.dispose();
        assertThat(signal).exists();
        assertThat(ofNewTimeline).doesNotExist();

        opening.set(Mono.empty());
        assertThat(ask("00000001.history")).isEqualTo(ABSENT);
        assertThat(signal).doesNotExist();
        assertThat(ofNewTimeline).hasContent("new");
    }

    @Test
    @Tag("slow")
    void commitThatIsFetchedAfterTheReplayHasEnded_refusesThePromotion() throws IOException {
        commit();
        assertThat(ask(SEGMENT)).isEqualTo(new Answer.Found("a"));
        bench.offer(SEGMENT, bench.fetched());

        requireRefused("where the replay has ended");
    }

    @Test
    void unfinishedSegment_hasPlainZerosAtItsEnd_andIsArchivedOnlyWhenItIsComplete() throws IOException {
        commit();
        assertThat(ask(SEGMENT)).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(encrypted());
        bench.offer(SEGMENT, bench.fetched());

        bench.push(SEGMENT).block();
        TdeServer.takeKey(bench);
        bench.push(SEGMENT).block();
        assertThat(store.names()).noneMatch(name -> name.contains(SEGMENT));

        server.giveKey(bench);
        wal.switched();
        bench.offer(SEGMENT, encrypted());
        bench.push(SEGMENT).block();
        assertThat(store.names())
                .contains(ObjectNames.segment(bench.system, NAME).value());
    }

    @Test
    void crashedLeaderOfPatroni_startsWithoutATimelineThatLeftBeforeItsCheckpoint() throws IOException {
        bench.plant(
                store,
                ObjectNames.history(bench.system, TimelineId.of(2)),
                "1\t0/100028\tno recovery target specified\n".getBytes(StandardCharsets.US_ASCII),
                Facts.HISTORY);
        bench.onTimeline(1);
        assertThat(ask("00000002.history")).as("without Patroni").isEqualTo(new Answer.Found("a"));

        Files.createFile(bench.data.resolve("patroni.dynamic.json"));
        assertThat(ask("00000002.history")).isEqualTo(ABSENT);

        bench.followingTimeline(1);
        assertThat(ask("00000002.history")).as("once it runs").isEqualTo(new Answer.Found("a"));
    }

    private void askInDoubt() {
        opening.set(Mono.error(new AccessRefused("403", null)));
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
    }

    private void commit() {
        wal.commit(1000, Instant.EPOCH);
        stream();
    }

    private void stream() {
        bench.plant(
                store,
                ObjectNames.streamPiece(bench.system, NAME.timeline(), wal.start(), wal.position()),
                written(),
                StreamedSegments.KIND);
    }

    private byte[] written() {
        return Arrays.copyOf(
                wal.bytes(), (int) Math.min(SIZE.bytes(), wal.position().distanceFrom(wal.start())));
    }

    private byte[] encrypted() {
        return Arrays.copyOf(TdeServer.closed(ranges, SEGMENT, written()), SIZE.bytes());
    }

    private Answer ask(String file) {
        return bench.fetch(file).block();
    }

    private Mono<Answer> lastStep() throws IOException {
        bench.replayedUpTo(own);
        Files.writeString(ofNewTimeline, "new");
        Files.delete(signal);
        return bench.fetch("00000001.history");
    }

    private void requirePromoted() throws IOException {
        assertThat(lastStep().block()).isEqualTo(ABSENT);
        assertThat(signal).doesNotExist();
        assertThat(ofNewTimeline).hasContent("new");
        assertThat(bench.data.resolve("pg_wal")).isDirectoryNotContaining("glob:**/xlogtemp*");
    }

    private void requireRefused(String why) throws IOException {
        assertThat(lastStep().block())
                .isInstanceOfSatisfying(
                        Answer.InDoubt.class,
                        doubt -> assertThat(doubt.why()).hasMessageContainingAll("the promotion is refused", why));
        assertThat(signal).exists();
        assertThat(ofNewTimeline).doesNotExist();
    }
}
