package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A standby with recorded keys of pg_tde asks as PostgreSQL does during a promotion. */
final class StandbyCallTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final String SEGMENT = ArchiveBench.SEGMENT;
    private static final WalSegmentName NAME = WalSegmentName.parse(SEGMENT);
    private static final Answer ABSENT = new Answer.Absent();
    private static final Answer NOT_YET = new Answer.NotYet();

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private final MadeWal wal = MadeWal.from(NAME.start(SIZE), SIZE.bytes());
    private final AtomicReference<Mono<Void>> opening = new AtomicReference<>(Mono.empty());
    private final AtomicInteger listed = new AtomicInteger();
    private ArchiveBench bench;
    private WalRangeTable ranges;
    private Path signal;
    private StandbyState.Request request = StandbyState.Request.TAKEN;
    private StandbyOptions.WithoutArchive withoutArchive = StandbyOptions.WithoutArchive.WAIT;
    private boolean canBeAsked = true;
    private Lsn own;

    @BeforeEach
    void runAStandby(@TempDir Path directory) throws IOException {
        bench = server.into(new ArchiveBench(directory.resolve("data"))).followingTimeline(1);
        bench.system = new SystemIdentifier(MadeWal.SYSTEM);
        ObjectStore counting = new ForwardingStore(store) {
            @Override
            public Flux<StoredObject> list(String prefix) {
                return list(prefix, "");
            }

            @Override
            public Flux<StoredObject> list(String prefix, String after) {
                return super.list(prefix, after).doOnNext(any -> listed.incrementAndGet());
            }
        };
        bench.probed(
                "a", counting, Mono.defer(opening::get).then(Mono.fromSupplier(() -> bench.repository("a", counting))));
        ranges = server.freshRange(bench, SEGMENT);
        Files.writeString(bench.data.resolve("postmaster.pid"), "1\n/data\n1000\n\n\n\n\nready\n");
        signal = Files.createFile(bench.data.resolve("standby.signal"));
        store.plant(
                ObjectNames.MARKER.value(),
                bench.repository("a", store).marker().toJson());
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
    void withoutAPromotion_aStandbyGetsNoPieces_andAbsentInDoubt() {
        request = StandbyState.Request.NONE;
        commit();
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(bench.events).isEmpty();

        opening.set(Mono.error(new AccessRefused("403", null)));
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(bench.told()).containsExactly("TM-ARC-015");
    }

    @Test
    void failover_listsNeitherTheOlderWalNorTheBackups() {
        for (int i = 1; i <= 2000; i++) {
            store.plant(
                    ObjectNames.backupHistory(bench.system, NAME.previous(SIZE), i)
                            .value(),
                    new byte[1]);
            store.plant(
                    ObjectNames.pack(bench.system, BackupLabel.of(Instant.EPOCH, 1), i)
                            .value(),
                    new byte[1]);
        }
        commit();

        assertThat(ask(SEGMENT)).isInstanceOf(Answer.Found.class);
        assertThat(ask("00000002.history")).isEqualTo(ABSENT);
        assertThat(listed).hasValueLessThan(50);
    }

    @Test
    void withoutTheKey_aPromotionWaitsOnlyForACommit() throws IOException {
        wal.restorePoint("no commit", Instant.EPOCH);
        stream();
        TdeServer.takeKey(bench);
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(afterReplay()).isEqualTo(ABSENT);

        commit();
        assertThat(ask(SEGMENT)).isEqualTo(NOT_YET);
        assertThat(ask(SEGMENT)).isEqualTo(NOT_YET);
        assertThat(bench.told()).containsOnlyOnce("TM-ARC-053");
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();

        server.giveKey(bench);
        assertThat(ask(SEGMENT)).isEqualTo(new Answer.Found("a"));
        assertThat(bench.data.resolve("pg_wal")).isDirectoryNotContaining("glob:**/xlogtemp*");
    }

    @Test
    void withoutTheKeyAndWithoutSql_theLengthOfItsFileShowsThatAStandbyIsBehind() throws IOException {
        canBeAsked = false;
        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        Files.createFile(bench.data.resolve("promote"));
        TdeServer.takeKey(bench);
        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);

        commit();
        assertThat(ask(SEGMENT)).isEqualTo(NOT_YET);
    }

    @Test
    void repositoryThatCannotBeRead_holdsAPromotion_unlessItIsOptionalOrExcused() {
        bench.opening("b", Requirement.OPTIONAL, Mono.error(new AccessRefused("403", null)));
        assertThat(List.of(ask(SEGMENT), afterReplay())).containsOnly(ABSENT);

        opening.set(Mono.error(new AccessRefused("403", null)));
        assertThat(List.of(ask(SEGMENT), afterReplay())).containsOnly(NOT_YET);

        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        assertThat(List.of(ask(SEGMENT), afterReplay())).containsOnly(ABSENT);
        assertThat(bench.told()).contains("TM-ARC-052");
    }

    @Test
    void beginningFromOneRepository_doesNotEndTheWaitForAnother() {
        bench.opening("b", Requirement.REQUIRED, Mono.error(new AccessRefused("403", null)));
        commit();

        assertThat(ask(SEGMENT)).isEqualTo(NOT_YET);
    }

    @Test
    void damagedPieceOfAnOptionalRepository_doesNotHideThoseOfTheRequiredOne() {
        commit();
        MemoryStore other = new MemoryStore("memory:b");
        bench.optional("b", other);
        other.plant(
                ObjectNames.streamPiece(
                                bench.system,
                                NAME.timeline(),
                                wal.start(),
                                wal.position().plus(64))
                        .value(),
                new byte[200]);

        assertThat(ask(SEGMENT)).isEqualTo(new Answer.Found("a"));
    }

    @Test
    void outage_doesNotExcuseACommitThatWasSeen() throws IOException {
        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        commit();
        assertThat(afterReplay()).isEqualTo(NOT_YET);
        opening.set(Mono.error(new StoreUnavailable("no connection", null)));
        assertThat(afterReplay()).isEqualTo(NOT_YET);

        Files.createFile(bench.data.resolve(PromotionFiles.GO_ON));
        assertThat(afterReplay()).isEqualTo(ABSENT);
    }

    @Test
    void outage_doesNotExcuseASegmentThatTheRestoreHasSeen() {
        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        opening.set(Mono.error(new StoreUnavailable("no connection", null)));

        assertThat(ask(StandbyOptions.Caller.SERVER, SEGMENT, NAME)).isEqualTo(NOT_YET);
    }

    @Test
    void repositoryKeyThatIsAway_holdsThePromotionOnlyIfTheNamesShowMoreWal() {
        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        opening.set(Mono.error(new KeysFailed(KeysFailed.Reason.UNREACHABLE, "no answer", "start it", null)));
        assertThat(List.of(ask("00000002.history"), ask(SEGMENT), afterReplay()))
                .containsOnly(ABSENT);

        commit();
        assertThat(ask(SEGMENT)).isEqualTo(NOT_YET);
        store.plant(ObjectNames.history(bench.system, TimelineId.of(2)).value(), new byte[1]);
        assertThat(ask("00000002.history")).isEqualTo(NOT_YET);
    }

    @Test
    void commitThatBeginsInTheSegmentBefore_isMissed() {
        while (NAME.end(SIZE).distanceFrom(wal.position()) > 400) {
            wal.restorePoint("no commit", Instant.EPOCH);
        }
        while (!wal.position().isAfter(NAME.end(SIZE))) {
            wal.commit(1000, Instant.EPOCH);
        }
        bench.plant(store, ObjectNames.segment(bench.system, NAME), written(), Facts.WAL);
        piece(NAME.end(SIZE));

        assertThat(bench.fetcher().lacksAfter(NAME.end(SIZE), 1))
                .singleElement()
                .satisfies(lack -> assertThat(lack.words()).contains("has 1 commit after"));
    }

    @Test
    void piecesAfterAHole_mayHaveACommit() {
        wal.restorePoint("lost", Instant.EPOCH);
        Lsn afterHole = wal.position();
        wal.commit(1001, Instant.EPOCH);
        piece(afterHole);

        assertThat(List.of(ask(SEGMENT), afterReplay())).containsOnly(NOT_YET);
    }

    @Test
    void oldCommitsThatArriveLate_areNotAPrimaryThatStillWrites() {
        commit();
        assertThat(afterReplay()).isEqualTo(NOT_YET);
        commit();
        assertThat(afterReplay()).isEqualTo(NOT_YET);

        wal.commit(1001, Instant.now().plusSeconds(1));
        stream();
        assertThat(afterReplay()).isEqualTo(ABSENT);
    }

    @Test
    void smartShutdown_doesNotEndTheWait() throws IOException {
        commit();
        assertThat(afterReplay()).isEqualTo(NOT_YET);

        canBeAsked = false;
        Path pid = bench.data.resolve("postmaster.pid");
        Files.writeString(pid, Files.readString(pid).replace("ready", "stopping"));
        Files.setLastModifiedTime(pid, FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(afterReplay()).isEqualTo(NOT_YET);
    }

    @Test
    void commitAfterARecoveryTarget_isNotMissed() throws IOException {
        commit();
        Files.writeString(
                bench.data.resolve("postmaster.opts"), "postgres \"-c\" \"recovery_target_lsn=" + own + "\"\n");

        assertThat(afterReplay()).isEqualTo(ABSENT);
    }

    @Test
    void lastRequestOfAPromotion_needsNoRepository_butARecoveryIsInDoubt() throws IOException {
        opening.set(Mono.error(new AccessRefused("403", null)));
        Files.delete(signal);
        assertThat(ask("00000001.history")).isEqualTo(ABSENT);
        assertThat(signal).doesNotExist();

        Files.createFile(bench.data.resolve("recovery.signal"));
        withoutArchive = StandbyOptions.WithoutArchive.GO_ON;
        assertThat(ask("00000001.history")).isEqualTo(ABSENT);
        assertThat(List.of(ask(SEGMENT), ask("00000002.history"))).hasOnlyElementsOfType(Answer.InDoubt.class);
    }

    @Test
    @Tag("slow")
    void downloadThatHangsBesideAStoreThatAnswers_isAbsent() {
        request = StandbyState.Request.NONE;
        bench.deadline = Duration.ofHours(1);
        ObjectStore hanging = new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return Flux.never();
            }
        };
        bench.probed("b", store, Mono.fromSupplier(() -> bench.repository("b", hanging)));

        assertThat(ask(SEGMENT)).isEqualTo(ABSENT);
        assertThat(bench.told()).containsExactly("TM-ARC-015");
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

    private void commit() {
        wal.commit(1000, Instant.EPOCH);
        stream();
    }

    private void stream() {
        piece(wal.start());
    }

    private void piece(Lsn start) {
        bench.plant(
                store,
                ObjectNames.streamPiece(bench.system, NAME.timeline(), start, wal.position()),
                Arrays.copyOfRange(wal.bytes(), (int) start.distanceFrom(wal.start()), (int)
                        wal.position().distanceFrom(wal.start())),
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
        return ask(StandbyOptions.Caller.SERVER, file, null);
    }

    private Answer afterReplay() {
        return ask(StandbyOptions.Caller.SERVER_OUTSIDE_REPLAY, SEGMENT, null);
    }

    private Answer ask(StandbyOptions.Caller caller, String file, WalSegmentName through) {
        Mono<StandbyState> state = canBeAsked ? Mono.just(new StandbyState(request, own, own, null)) : Mono.empty();
        return bench.fetcher()
                .forStandby(new StandbyOptions(caller, withoutArchive, state, null))
                .fetch(new FetchRequest(
                        WalFileName.parse(file).orElseThrow(),
                        Path.of("pg_wal/RECOVERYXLOG"),
                        new RecoveryRules(through, null, ChosenBranch.none()),
                        BranchPoints.none()))
                .block(Duration.ofMinutes(2));
    }
}
