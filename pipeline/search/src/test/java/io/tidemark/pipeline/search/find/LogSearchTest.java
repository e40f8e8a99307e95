package io.tidemark.pipeline.search.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Searches in WAL that was made for the test, in a repository in memory. */
final class LogSearchTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final TimelineId SECOND = new TimelineId(2);

    private final MadeArchive archive = new MadeArchive();

    @AfterEach
    void close() {
        archive.close();
    }

    /** Writes commits 100, 101 and so on, one minute apart, with {@code inEach} commits in each segment. */
    private static void commits(MadeWal wal, int segments, int inEach) {
        int xid = 100;
        for (int segment = 0; segment < segments; segment++) {
            for (int i = 0; i < inEach; i++, xid++) {
                wal.commit(xid, NOON.plus(Duration.ofMinutes(xid - 100)));
            }
            if (segment + 1 < segments) {
                wal.switched();
            }
        }
    }

    @Test
    void longCommitPrepared_thatAnEarlierReleaseLeftOut_isFoundByItsPrepare() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.commit(700, NOON);
        wal.record(1, 0x10, 701, new byte[1_200_000]);
        wal.switched();
        wal.restorePoint("between", NOON);
        wal.switched();
        wal.longCommitPrepared(701, NOON.plusSeconds(60), 300_000);
        wal.switched();
        archive.putInspected(wal, LogSearchTest::asOfEarlierRelease);

        assertThat(search().reach().to()).isEqualTo(NOON.plusSeconds(60));
    }

    /** Only the first segment keeps its commit. It has the sign that a large transaction leaves, and the one of the long commit has none. */
    private static LogFacts asOfEarlierRelease(LogFacts facts) {
        boolean prepares = facts.transactions().stream().anyMatch(one -> one.bytes() > 1 << 20);
        return new LogFacts(
                facts.records(),
                prepares ? facts.xids() : null,
                prepares ? facts.ends() : null,
                null,
                facts.restorePoints(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                facts.transactions(),
                List.of(),
                prepares
                        ? Set.of(LogFacts.Part.UNSEEN_ENDS, LogFacts.Part.LONG_ENDS)
                        : Set.of(LogFacts.Part.UNSEEN_ENDS),
                facts.changed(),
                null);
    }

    private LogSearch search() {
        return LogSearch.of(archive.log());
    }

    private static <T> T done(Mono<T> asked) {
        return asked.blockOptional(Duration.ofSeconds(30)).orElseThrow();
    }

    private static List<Long> xids(List<LogEvent> events) {
        return events.stream().map(LogEvent::xid).toList();
    }

    @Test
    void commits_aroundATime_areTheNearestOnes_alsoInOtherSegments() {
        MadeWal wal = MadeWal.ofDefaults();
        commits(wal, 4, 2);
        archive.put(wal, TimelineId.FIRST);
        LogSearch search = search();

        Instant third = NOON.plus(Duration.ofMinutes(3));
        assertThat(xids(search.commits(third, 2)))
                .as("what was committed at that time is before it")
                .containsExactly(102L, 103L, 104L, 105L);
        assertThat(xids(search.commits(third.minusSeconds(1), 3))).containsExactly(100L, 101L, 102L, 103L, 104L, 105L);
        assertThat(xids(search.commits(NOON.minusSeconds(1), 1))).containsExactly(100L);
        assertThat(xids(search.commits(Instant.MAX, 3))).containsExactly(105L, 106L, 107L);
        assertThat(search.isWhole(
                        new WalLocation(TimelineId.FIRST, wal.start()),
                        new WalLocation(TimelineId.FIRST, wal.position())))
                .isTrue();
        assertThat(search.sinceLast(2)).isEqualTo(NOON.plus(Duration.ofMinutes(4)));
        assertThat(search.sinceLast(4)).isEqualTo(Instant.MIN);
        assertThat(search.reach())
                .isEqualTo(new LogSearch.Reach(
                        MadeArchive.SYSTEM, NOON, NOON.plus(Duration.ofMinutes(7)), new TreeMap<>()));
    }

    @Test
    void restorePoints_areFoundByName_theNewestOnes() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.restorePoint("a", NOON);
        wal.restorePoint("it's \"b\"\u001b[2J", NOON.plusSeconds(1));
        wal.switched();
        wal.commit(700, NOON.plusSeconds(2));
        wal.switched();
        Lsn last = wal.restorePoint("a", NOON.plusSeconds(3));
        archive.put(wal, TimelineId.FIRST);
        LogSearch search = search();

        assertThat(search.restorePoints(null, TimeWindow.ALL, 2))
                .extracting(LogEvent::names)
                .containsExactly(List.of("it's \"b\"\u001b[2J"), List.of("a"));
        assertThat(search.restorePoints("a", TimeWindow.ALL, 9))
                .extracting(LogEvent::time)
                .containsExactly(NOON, NOON.plusSeconds(3));
        assertThat(search.restorePoints("a", new TimeWindow(NOON.plusSeconds(1), Instant.MAX), 9))
                .containsExactly(new LogEvent(
                        LogEvent.Kind.RESTORE_POINT,
                        new WalLocation(TimelineId.FIRST, last),
                        0,
                        NOON.plusSeconds(3),
                        List.of("a"),
                        null));
        assertThat(search.restorePoints("A", TimeWindow.ALL, 9)).isEmpty();
        assertThat(search.hasPassedOver()).isFalse();
    }

    /** After the failover the old server continued, so its timeline has a commit that the new timeline lacks. */
    @Test
    void commitOnTwoTimelines_isFoundOnce_withTheTimelineThatARestoreMustFollow() {
        MadeWal old = MadeWal.ofDefaults();
        old.commit(10, NOON);
        old.switched();
        old.commit(11, NOON.plusSeconds(1));
        Lsn fork = old.position().alignedDown(8).plus(8);
        old.commit(12, NOON.plusSeconds(2));
        archive.put(old, TimelineId.FIRST);
        MadeWal promoted = MadeWal.from(old.start().plus(MadeArchive.SIZE.bytes()));
        promoted.commit(11, NOON.plusSeconds(1));
        promoted.timeline(2);
        promoted.commit(13, NOON.plusSeconds(3));
        archive.put(promoted, SECOND);
        history("1\t" + fork + "\tno recovery target specified\n");

        List<LogEvent> found = search().commits(Instant.MAX, 9);

        assertThat(xids(found)).containsExactly(10L, 11L, 12L, 13L);
        assertThat(found)
                .extracting(event -> event.at().timeline())
                .containsExactly(TimelineId.FIRST, TimelineId.FIRST, TimelineId.FIRST, SECOND);
        assertThat(found).extracting(LogEvent::along).containsExactly(SECOND, SECOND, TimelineId.FIRST, SECOND);
    }

    @Test
    void missingSegment_isSkipped() {
        MadeWal wal = MadeWal.ofDefaults();
        commits(wal, 3, 1);
        archive.put(wal, TimelineId.FIRST);
        done(archive.store()
                .delete(ObjectNames.segment(MadeArchive.SYSTEM, WalSegmentName.parse("000000010000000000000002")))
                .thenReturn(true));

        List<LogEvent> found = search().commits(NOON.plusSeconds(90), 5);

        assertThat(xids(found)).containsExactly(100L, 102L);
        assertThat(search().isWhole(found.get(0).at(), found.get(1).at()))
                .as("another commit may have been there")
                .isFalse();
    }

    @Test
    void transaction_isFoundWithItsBeginningItsEndAndWhatItWrote() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.commit(744, NOON);
        Lsn first = wal.record(10, 0x00, 745, new byte[1000]);
        wal.switched();
        wal.record(10, 0x00, 745, new byte[2000]);
        wal.switched();
        wal.record(10, 0x00, 745, new byte[3000]);
        wal.commit(746, NOON.plusSeconds(1));
        Lsn end = wal.commit(745, NOON.plusSeconds(2));
        wal.abort(747, NOON.plusSeconds(3));
        wal.record(10, 0x00, 748, new byte[10]);
        archive.put(wal, TimelineId.FIRST);
        LogSearch search = search();

        assertThat(search.transactions(745)).singleElement().satisfies(found -> {
            assertThat(found.outcome()).isEqualTo(WrittenTransaction.Outcome.COMMITTED);
            assertThat(found.first().lsn()).isEqualTo(first);
            assertThat(found.last().lsn()).isEqualTo(end);
            assertThat(found.time()).isEqualTo(NOON.plusSeconds(2));
            assertThat(found.records()).isEqualTo(4);
            assertThat(found.bytes()).isBetween(6000L, 6200L);
        });
        assertThat(search.transactions(747))
                .extracting(WrittenTransaction::outcome)
                .containsExactly(WrittenTransaction.Outcome.ABORTED);
        assertThat(search.transactions(748))
                .extracting(WrittenTransaction::outcome, WrittenTransaction::time)
                .containsExactly(tuple(WrittenTransaction.Outcome.NOT_ENDED, null));
        assertThat(search.transactions(7000)).isEmpty();
        assertThat(search.biggest(TimeWindow.ALL, 2))
                .extracting(WrittenTransaction::xid)
                .as("in the order of their ends")
                .contains(745L)
                .hasSize(2);
        assertThat(search.biggest(new TimeWindow(NOON.plusSeconds(3), Instant.MAX), 5))
                .extracting(WrittenTransaction::xid)
                .as("those that had ended before are left out")
                .containsExactly(747L, 748L);
    }

    @Test
    void droppedTable_isFoundByItsName() {
        MadeWal wal = MadeWal.ofDefaults();
        MadeNames names = new MadeNames(wal);
        names.database(700, 5, "crm");
        names.schema(701, 5, 16390, "shop");
        names.relation(702, 5, 16400, 16390, "odd \"Name\"", 'r');
        names.relation(702, 5, 16410, 16390, "orders", 'r');
        Lsn first = wal.removal(710, NOON, 5, List.of(16400), List.of(16400));
        Lsn second = wal.removal(711, NOON.plusSeconds(1), 5, List.of(16410), List.of(16410));
        archive.put(wal, TimelineId.FIRST);
        LogSearch search = search();

        assertThat(search.losses(WantedName.ANY, TimeWindow.ALL, 9, archive.cpu()))
                .containsExactly(
                        loss(first, 710, NOON, "crm.shop.\"odd \"\"Name\"\"\""),
                        loss(second, 711, NOON.plusSeconds(1), "crm.shop.orders"));
        assertThat(search.losses(WantedName.ofRelation("shop.orders", null), TimeWindow.ALL, 9, archive.cpu()))
                .extracting(LogEvent::xid)
                .containsExactly(711L);
        assertThat(search.losses(WantedName.ANY, new TimeWindow(Instant.MIN, NOON), 9, archive.cpu()))
                .extracting(LogEvent::xid)
                .containsExactly(710L);
        assertThat(search.losses(WantedName.ANY, new TimeWindow(NOON.plusSeconds(1), Instant.MAX), 9, archive.cpu()))
                .extracting(LogEvent::names)
                .containsExactly(List.of("crm.shop.orders"));
    }

    private static LogEvent loss(Lsn lsn, long xid, Instant time, String name) {
        return new LogEvent(
                LogEvent.Kind.DROP,
                new WalLocation(TimelineId.FIRST, lsn),
                xid,
                time,
                List.of(name),
                null,
                List.of(WantedName.ofRelation(name, null)));
    }

    /** Reading a long log takes hours. Commands such as {@code info} must not wait for that. */
    @Test
    void segmentsThatWereNotInspected_areSkipped_byAQuickSearch() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.restorePoint("a", NOON);
        archive.put(wal, TimelineId.FIRST);
        LogSearch quick = search().ofInspected();

        assertThat(quick.restorePoints(null, TimeWindow.ALL, 9)).isEmpty();
        assertThat(quick.hasPassedOver()).isTrue();
        assertThat(search().restorePoints(null, TimeWindow.ALL, 9)).hasSize(1);
        assertThat(search().ofInspected().restorePoints(null, TimeWindow.ALL, 9))
                .as("what was read once is known")
                .hasSize(1);
    }

    /** Such a segment has another object name until {@code wal convert} has decrypted it. */
    @Test
    void segmentEncryptedByPgTde_isSkipped() {
        ObjectName closed = ObjectNames.asFound(
                MadeArchive.SYSTEM,
                WalSegmentName.parse("000000010000000000000002"),
                new Node("db1-0a1b2c"),
                "0123456789abcdef");
        put(closed, Facts.WAL, new byte[] {1, 2, 3});
        LogSearch nothing = search();

        assertThat(nothing.commits(Instant.MAX, 5)).isEmpty();
        assertThat(nothing.losses(WantedName.ANY, TimeWindow.ALL, 5, archive.cpu()))
                .isEmpty();
        assertThat(nothing.transactions(745)).isEmpty();
        assertThat(nothing.biggest(TimeWindow.ALL, 5)).isEmpty();
        assertThat(nothing.sinceLast(5)).isEqualTo(Instant.MIN);
        assertThat(nothing.reach().from()).isNull();

        MadeWal wal = MadeWal.ofDefaults();
        commits(wal, 1, 1);
        archive.put(wal, TimelineId.FIRST);
        MadeWal later = MadeWal.from(new Lsn(3 << 20));
        later.commit(700, NOON.plusSeconds(60));
        archive.put(later, TimelineId.FIRST);
        List<LogEvent> found = search().commits(NOON.plusSeconds(30), 5);

        assertThat(xids(found)).containsExactly(100L, 700L);
        assertThat(search().isWhole(found.get(0).at(), found.get(1).at())).isFalse();
    }

    private void history(String text) {
        put(ObjectNames.history(MadeArchive.SYSTEM, SECOND), Facts.HISTORY, text.getBytes(StandardCharsets.UTF_8));
    }

    private void put(ObjectName name, String kind, byte[] content) {
        SealedBody body = SealedBody.ofFile(
                () -> Flux.just(Unpooled.wrappedBuffer(content)),
                digest -> Facts.of(kind, digest, MadeArchive.ARCHIVED, "test"),
                new Compress(1, archive.cpu()));
        assertThat(done(archive.objects().put(name, body))).isInstanceOf(PutReceipt.Stored.class);
    }
}
