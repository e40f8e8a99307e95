package io.tidemark.pipeline.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** archive-get and streamed pieces: which of them it delivers, and when they are a doubt. */
final class StreamedFetchTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final WalSegmentName NAME = WalFixtures.name(ArchiveBench.SEGMENT);
    private static final int HALF = ArchiveBench.MIB / 2;

    private final MemoryStore first = new MemoryStore("memory:a");
    private final MemoryStore second = new MemoryStore("memory:b");
    private final byte[] segment = records(NAME);
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", first).required("b", second);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void overlappingPieces_giveTheSegment_andTheFewestAreRead() throws IOException {
        stream(first, 0, 100, 9000, HALF, ArchiveBench.MIB);
        stream(first, 0, 20_000);
        damage(0, 100);
        damage(100, 9000);

        assertThat(fetch()).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(segment);
    }

    @Test
    void longestBeginningOfAllRepositories_isDeliveredWithZerosBehindIt() throws IOException {
        stream(first, 0, 8192);
        stream(second, 0, 8192, HALF);

        assertThat(fetch()).isEqualTo(new Answer.Found("b"));
        assertThat(bench.fetched()).isEqualTo(beginning(HALF));
    }

    @Test
    void archivedSegmentOfALaterRepository_winsOverABeginning() throws IOException {
        stream(first, 0, HALF);
        bench.plant(second, ObjectNames.segment(ArchiveBench.SYSTEM_ID, NAME), segment, Facts.WAL);

        assertThat(fetch()).isEqualTo(new Answer.Found("b"));
        assertThat(bench.fetched()).isEqualTo(segment);
    }

    @Test
    void beginning_isADoubt_ifAnythingShowsThatTheTimelineWentOn() {
        stream(first, 0, 8192);
        bench.plant(second, ObjectNames.segment(ArchiveBench.SYSTEM_ID, NAME.next(SIZE)), segment, Facts.WAL);

        assertThat(fetch()).isInstanceOf(Answer.InDoubt.class);
    }

    @Test
    void holeBetweenPieces_isADoubt() {
        stream(first, 0, 8192);
        stream(first, 8200, HALF);

        assertThat(why(fetch())).contains("a later piece is there");
    }

    @Test
    void pieceOfALaterSegment_isADoubt() {
        bench.plant(first, name(ArchiveBench.MIB, ArchiveBench.MIB + 100), new byte[100], StreamedSegments.KIND);

        assertThat(why(fetch())).contains("a later piece is there");
    }

    @Test
    void corruptPiece_isADoubt_andNothingIsDelivered() {
        stream(first, 0, 8192, HALF);
        damage(8192, HALF);

        assertThat(fetch()).isInstanceOf(Answer.InDoubt.class);
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    @Test
    void serversOwnFile_winsOnlyIfItHasMore() throws IOException {
        stream(first, 0, HALF);

        bench.offer(ArchiveBench.SEGMENT, beginning(HALF + 65_536));
        assertThat(fetch()).isEqualTo(new Answer.Absent());
        bench.offer(ArchiveBench.SEGMENT, beginning(65_536));
        assertThat(fetch()).isEqualTo(new Answer.Found("a"));
        bench.offer(ArchiveBench.SEGMENT, records(NAME.previous(SIZE)));
        assertThat(fetch()).as("beside a recycled file").isEqualTo(new Answer.Found("a"));
    }

    @Test
    void promotion_getsTheBeginning_andLaterReadsOnlyTheNewPieces() throws IOException {
        stream(first, 0, 8192, HALF);
        assertThat(fetchForAPromotion()).isEqualTo(new Answer.Found("a"));

        bench.offer(ArchiveBench.SEGMENT, bench.fetched());
        assertThat(fetchForAPromotion()).isEqualTo(new Answer.Absent());

        damage(0, 8192);
        stream(first, HALF, HALF + 65_536);
        assertThat(fetchForAPromotion()).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(beginning(HALF + 65_536));
    }

    @Test
    void promotion_getsTheBeginningOfOneRepository_whileAnotherIsAway() throws IOException {
        bench.required("c", FaultyStore.of(second, Fault.any().fails(new AccessRefused("403", null))));
        stream(first, 0, HALF);

        assertThat(fetchForAPromotion()).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(beginning(HALF));
    }

    private Answer fetchForAPromotion() throws IOException {
        Files.write(bench.data.resolve("standby.signal"), new byte[0]);
        Files.write(bench.data.resolve("promote"), new byte[0]);
        return bench.fetcher()
                .forStandby(new StandbyOptions(
                        StandbyOptions.Caller.SERVER, StandbyOptions.WithoutArchive.GO_ON, Mono.empty(), null))
                .fetch(new FetchRequest(
                        new WalFileName.Segment(NAME),
                        Path.of("pg_wal/RECOVERYXLOG"),
                        new RecoveryRules(null, null, ChosenBranch.none()),
                        BranchPoints.none()))
                .block();
    }

    @Test
    void lessThanThePlanHasSeen_isADoubt_evenIfNoPieceIsLeft() {
        FetchRequest planned = new FetchRequest(
                new WalFileName.Segment(NAME),
                Path.of("pg_wal", "RECOVERYXLOG"),
                new RecoveryRules(null, NAME.start(SIZE).plus(HALF), ChosenBranch.none()),
                BranchPoints.none());

        assertThat(why(bench.fetcher().fetch(planned).block())).contains("--streamed");
        stream(first, 0, 8192);
        assertThat(why(bench.fetcher().fetch(planned).block())).contains("--streamed");
        stream(first, 8192, HALF);
        assertThat(bench.fetcher().fetch(planned).block()).isEqualTo(new Answer.Found("a"));
    }

    @Test
    void newTimelineWithoutWal_getsItsParentsPiecesUpToTheBranchPoint() throws IOException {
        stream(first, 0, 8192, HALF);
        TimelineId next = TimelineId.of(2);
        bench.plant(
                first,
                ObjectNames.history(ArchiveBench.SYSTEM_ID, next),
                ("1\t" + NAME.start(SIZE).plus(10_000) + "\tno recovery target specified\n")
                        .getBytes(StandardCharsets.US_ASCII),
                Facts.HISTORY);

        assertThat(bench.fetch(NAME.withTimeline(next).toString()).block()).isEqualTo(new Answer.Found("a"));
        assertThat(bench.fetched()).isEqualTo(beginning(10_000));
    }

    private static byte[] records(WalSegmentName name) {
        MadeWal wal = MadeWal.from(name.start(SIZE), SIZE.bytes());
        for (int xid = 1000; wal.position().isBefore(name.end(SIZE)); xid++) {
            wal.commit(xid, Instant.EPOCH);
        }
        return Arrays.copyOf(wal.bytes(), SIZE.bytes());
    }

    private Answer fetch() {
        return requireNonNull(bench.fetch(ArchiveBench.SEGMENT).block());
    }

    private static String why(@Nullable Answer answer) {
        assertThat(answer).isInstanceOf(Answer.InDoubt.class);
        return String.valueOf(((Answer.InDoubt) requireNonNull(answer)).why().getMessage());
    }

    private byte[] beginning(int bytes) {
        return Arrays.copyOf(Arrays.copyOf(segment, bytes), segment.length);
    }

    /** Stores a piece from each offset to the next. */
    private void stream(MemoryStore store, int... offsets) {
        for (int i = 1; i < offsets.length; i++) {
            bench.plant(
                    store,
                    name(offsets[i - 1], offsets[i]),
                    Arrays.copyOfRange(segment, offsets[i - 1], offsets[i]),
                    StreamedSegments.KIND);
        }
    }

    private void damage(int from, int to) {
        byte[] sealed = first.content(name(from, to).value());
        sealed[sealed.length - 1] ^= 1;
        first.plant(name(from, to).value(), sealed);
    }

    private static ObjectName name(int from, int to) {
        return ObjectNames.streamPiece(
                ArchiveBench.SYSTEM_ID,
                NAME.timeline(),
                NAME.start(SIZE).plus(from),
                NAME.start(SIZE).plus(to));
    }
}
