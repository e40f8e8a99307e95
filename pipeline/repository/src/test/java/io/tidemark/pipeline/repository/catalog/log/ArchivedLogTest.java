package io.tidemark.pipeline.repository.catalog.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ArchivedLogTest {
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");
    private static final WalSegmentName FIRST = WalSegmentName.parse("000000010000000000000001");

    private final MadeArchive archive = new MadeArchive();

    @AfterEach
    void close() {
        archive.close();
    }

    @Test
    void segmentWithoutFacts_isReadByTheSearch() {
        MadeWal wal = MadeWal.ofDefaults();
        Lsn first = wal.commit(745, NOON);
        Lsn aborted = wal.abort(746, NOON.plusSeconds(5));
        Lsn point = wal.restorePoint("before the flood", NOON.plusSeconds(6));
        Lsn drop = wal.dropTable(747, NOON.plusSeconds(7), 5, 16430, 16432);
        archive.put(wal, TimelineId.FIRST);

        LogFacts facts = of(FIRST).facts();

        assertThat(first).isLessThan(aborted);
        assertThat(facts.ends()).isEqualTo(new LogFacts.Ends(2, 1, NOON, NOON.plusSeconds(7), drop));
        assertThat(facts.xids()).isEqualTo(new LogFacts.XidRange(745, 747));
        assertThat(facts.restorePoints())
                .containsExactly(new LogFacts.RestorePoint(point, NOON.plusSeconds(6), "before the flood"));
        assertThat(facts.removals())
                .containsExactly(new LogFacts.Removal(
                        drop, 747, NOON.plusSeconds(7), 5, List.of(16430L), List.of(16430L), List.of(16432L)));
        assertThat(facts.damage()).isEmpty();
        assertThat(facts.cut()).isEmpty();
    }

    @Test
    void damagedFirstSegment_doesNotPreventASearch() {
        MadeWal wal = MadeWal.ofDefaults();
        Lsn commit = wal.commit(745, NOON);
        WalSegmentName last = archive.put(wal, TimelineId.FIRST);
        archive.store()
                .plant(
                        ObjectNames.segment(MadeArchive.SYSTEM, WalSegmentName.parse("000000010000000000000000"))
                                .value(),
                        new byte[2000]);

        ArchivedLog log = ArchivedLog.of(archive.repository(), null)
                .blockOptional(Duration.ofSeconds(30))
                .orElseThrow();

        assertThat(log.search(
                                List.of(new LogSpan(WalSegmentName.parse("000000010000000000000000"), last)),
                                LogSpan.Order.OLDEST_FIRST,
                                LogQuestion.ANYTHING)
                        .mapNotNull(found -> found.facts().ends())
                        .map(LogFacts.Ends::last)
                        .collectList()
                        .block(Duration.ofSeconds(30)))
                .containsExactly(commit);
        assertThat(log.unreadable()).containsOnlyKeys(WalSegmentName.parse("000000010000000000000000"));
    }

    @Test
    void search_followsTheRequestedOrder_andSkipsMissingSegments() {
        for (int number : new int[] {1, 2, 4}) {
            archive.putFacts(
                    WalSegmentName.of(TimelineId.FIRST, new Lsn((long) number << 20), MadeArchive.SIZE),
                    FactsJsonTest.everything());
        }
        LogSpan span = new LogSpan(FIRST, WalSegmentName.parse("000000010000000000000005"));

        assertThat(search(span, LogSpan.Order.OLDEST_FIRST, LogQuestion.ANYTHING))
                .containsExactly(1, 2, 4);
        assertThat(search(span, LogSpan.Order.NEWEST_FIRST, LogQuestion.ANYTHING))
                .containsExactly(4, 2, 1);
        assertThat(search(span, LogSpan.Order.NEWEST_FIRST, facts -> false)).isEmpty();
        assertThat(new WalEnds(archive.log()).spans(null))
                .containsExactly(new LogSpan(FIRST, WalSegmentName.parse("000000010000000000000004")));
    }

    private List<Integer> search(LogSpan span, LogSpan.Order order, LogQuestion question) {
        return archive.log()
                .search(List.of(span), order, question)
                .map(found -> found.segment().segment())
                .collectList()
                .blockOptional(Duration.ofSeconds(30))
                .orElseThrow();
    }

    private SegmentLog of(WalSegmentName segment) {
        return archive.log().of(segment).blockOptional(Duration.ofSeconds(30)).orElseThrow();
    }
}
