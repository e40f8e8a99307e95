package io.tidemark.pipeline.search.timeline;

import static io.tidemark.pipeline.search.timeline.MadeTimelines.at;
import static io.tidemark.pipeline.search.timeline.MadeTimelines.name;
import static io.tidemark.pipeline.search.timeline.MadeTimelines.promoted;
import static io.tidemark.pipeline.search.timeline.MadeTimelines.segment;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Backup;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Gap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.RestorePoint;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RecoveryMapReaderTest {
    private final MadeTimelines made = new MadeTimelines();

    @AfterEach
    void close() {
        made.close();
    }

    /** Writes timeline 1, which has a gap after the first backup. The server is promoted in segment 6. */
    private Lsn firstTimeline() {
        MadeWal begin = MadeWal.from(segment(1));
        begin.commit(10, at("10:00:00"));
        begin.switched();
        begin.restorePoint("before release", at("10:15:00"));
        begin.commit(11, at("10:20:00"));
        made.archive.put(begin, TimelineId.FIRST);

        made.archive.put(afterTheGap(), TimelineId.FIRST);
        return shared(1).position();
    }

    private static MadeWal afterTheGap() {
        MadeWal wal = MadeWal.from(segment(4));
        wal.commit(20, at("12:00:00"));
        wal.switched();
        wal.commit(21, at("13:00:00"));
        wal.switched();
        return wal;
    }

    /** Writes the part of segment 6 that both timelines share. */
    private static MadeWal shared(int nextTimeline) {
        MadeWal wal = afterTheGap().continued();
        wal.record(0, 0x20, new byte[500]); // so that a backup can end before the fork
        wal.commit(22, at("14:00:00"));
        wal.restorePoint("last words", at("14:01:00"));
        wal.timeline(nextTimeline);
        return wal;
    }

    @Test
    void promotedServer_continuesItsParent_whoseLastWalIsInTheNewFirstSegment() {
        Lsn fork = firstTimeline();
        BackupLabel first = made.backup(1, 1, 2, at("10:10:00"));
        BackupLabel second = made.backup(1, 5, 5, at("12:30:00"));
        MadeWal next = shared(2);
        promoted(next, at("14:05:00"), 2, 1);
        next.commit(30, at("15:00:00"));
        made.archive.put(next, TimelineId.of(2));
        made.history(2, "1\t" + fork + "\tno recovery target specified\n");

        RecoveryMap map = made.read();

        assertThat(map.doubts()).isEmpty();
        assertThat(map.lanes()).hasSize(2);
        Lane one = map.lanes().get(0);
        assertThat(one.fork()).isNull();
        assertThat(one.spans())
                .containsExactly(new Span(at("10:10:00"), at("10:20:00")), new Span(at("12:30:00"), at("14:01:00")));
        assertThat(one.gaps())
                .containsExactly(new Gap(at("10:20:00"), at("12:00:00"), name(1, 3), name(1, 3), 1, GapCause.MISSING));
        assertThat(one.backups()).extracting(Backup::label).containsExactly(first, second);
        assertThat(one.restorePoints()).extracting(RestorePoint::name).containsExactly("before release", "last words");
        Lane two = map.lanes().get(1);
        assertThat(two.fork()).isEqualTo(new Fork(TimelineId.FIRST, fork, at("14:01:00"), at("14:05:00")));
        assertThat(two.spans()).containsExactly(new Span(at("14:05:00"), at("15:00:00")));
        assertThat(two.restorePoints()).isEmpty();
        assertThat(two.lastCommit()).isEqualTo(at("15:00:00"));
        assertThat(map.newest().map(Span::from)).contains(at("12:30:00"));
        assertThat(map.lastCommit()).contains(at("15:00:00"));
    }

    @Test
    void withoutABackup_nothingCanBeRestored() {
        firstTimeline();

        RecoveryMap map = made.read();

        assertThat(map.lanes()).singleElement().satisfies(lane -> {
            assertThat(lane.spans()).isEmpty();
            assertThat(lane.gaps()).hasSize(1);
            assertThat(lane.from()).isEqualTo(at("10:00:00"));
        });
        assertThat(map.newest()).isEmpty();
        assertThat(map.newest().map(Span::from)).isEmpty();
    }

    /** PostgreSQL can stop at a restore point by its name, even if no commit follows the one before it. */
    @Test
    void restorePointAfterTheLastCommit_canBeRestored() {
        MadeWal wal = MadeWal.from(segment(1));
        wal.commit(10, at("10:00:00"));
        wal.restorePoint("closing time", at("17:00:00"));
        made.archive.put(wal, TimelineId.FIRST);
        made.backup(1, 1, 1, at("09:00:00"));

        RecoveryMap map = made.read();

        assertThat(map.lastCommit()).contains(at("10:00:00"));
        assertThat(map.lanes().get(0).spans()).containsExactly(new Span(at("09:00:00"), at("17:00:00")));
    }

    @Test
    void emptyRepository_isAnEmptyMap() {
        assertThat(made.read().lanes()).isEmpty();
    }

    /** A cluster is restored to a time two hours earlier, while the old timeline has continued until then. */
    @Test
    void recoveryToAnEarlierTime_forksFromThere_andBeginsAtThePromotion() {
        MadeWal first = shared(1);
        Lsn fork = first.position();
        first.commit(23, at("16:00:00"));
        first.switched();
        made.archive.put(first, TimelineId.FIRST);
        BackupLabel backup = made.backup(1, 6, 6, at("13:59:00"));
        MadeWal second = shared(2);
        promoted(second, at("16:30:00"), 2, 1);
        second.commit(23, at("16:40:00"));
        made.archive.put(second, TimelineId.of(2));
        made.history(2, "1\t" + fork + "\tbefore 2026-11-22 14:02:00+00\n");

        RecoveryMap map = made.read();

        assertThat(map.lanes().get(0).backups()).extracting(Backup::label).containsExactly(backup);
        assertThat(map.lanes())
                .extracting(Lane::spans)
                .containsExactly(
                        List.of(new Span(at("13:59:00"), at("16:00:00"))),
                        List.of(new Span(at("16:30:00"), at("16:40:00"))));
        assertThat(map.lanes().get(1).fork())
                .isEqualTo(new Fork(TimelineId.FIRST, fork, at("14:01:00"), at("16:30:00")));
        assertThat(map.newest().map(Span::from)).contains(at("13:59:00"));
    }

    @Test
    void timelineInsideOneSegment_isReadFromTheNextTimelinesSegment() {
        BackupLabel backup = made.backup(1, 6, 6, at("13:59:00"));
        MadeWal wal = shared(2);
        Lsn first = wal.position();
        promoted(wal, at("14:05:00"), 2, 1);
        wal.commit(30, at("14:06:00"));
        wal.timeline(3);
        Lsn second = wal.position();
        promoted(wal, at("14:10:00"), 3, 2);
        wal.commit(31, at("15:00:00"));
        made.archive.put(wal, TimelineId.of(3));
        made.history(2, "1\t" + first + "\tcrash\n");
        made.history(3, "1\t" + first + "\tcrash\n2\t" + second + "\tcrash\n");

        RecoveryMap map = made.read();

        assertThat(map.lanes().get(0).backups()).extracting(Backup::label).containsExactly(backup);
        assertThat(map.lanes())
                .extracting(Lane::spans)
                .containsExactly(
                        List.of(new Span(at("13:59:00"), at("14:01:00"))),
                        List.of(new Span(at("14:05:00"), at("14:06:00"))),
                        List.of(new Span(at("14:10:00"), at("15:00:00"))));
    }

    /** Replay ends at a damaged record, so later WAL does not help. */
    @Test
    void expiredSegments_beforeOrAfterALostOne_areNotPartOfItsGap() {
        for (int number : List.of(1, 6, 9)) {
            MadeWal wal = MadeWal.from(segment(number));
            wal.commit(10 + number, at((10 + number) + ":00:00"));
            made.archive.put(wal, TimelineId.FIRST);
        }
        made.expired(3, 7);

        assertThat(made.read().lanes().get(0).gaps())
                .containsExactly(
                        new Gap(at("11:00:00"), at("16:00:00"), name(1, 2), name(1, 2), 1, GapCause.MISSING),
                        new Gap(at("16:00:00"), at("19:00:00"), name(1, 8), name(1, 8), 1, GapCause.MISSING));
    }

    @Test
    void damagedRecord_isAGap() {
        MadeWal wal = MadeWal.from(segment(1));
        for (int hour = 10; hour < 13; hour++) {
            wal.commit(hour, at(hour + ":00:00"));
            wal.switched();
        }
        made.archive.put(wal, TimelineId.FIRST);
        made.archive.putFacts(
                name(1, 4), new LogInspector().facts(List.of(segment(4).plus(0x28))));
        MadeWal behind = MadeWal.from(segment(5));
        behind.commit(14, at("14:00:00"));
        made.archive.put(behind, TimelineId.FIRST);
        assertThat(made.backup(1, 1, 1, at("10:30:00"))).isNotNull();

        Lane lane = made.read().lanes().get(0);

        assertThat(lane.spans()).containsExactly(new Span(at("10:30:00"), at("12:00:00")));
        assertThat(lane.gaps())
                .containsExactly(new Gap(at("12:00:00"), at("14:00:00"), name(1, 4), name(1, 4), 1, GapCause.DAMAGED));
    }

    @Test
    void readerOfRecentWal_searchesOnlyTheNewestSegments_andSaysSo() {
        firstTimeline();

        RecoveryMap map = made.readNewest(1);

        assertThat(map.doubts()).singleElement().asString().contains("the newest 1 segments");
        assertThat(map.lanes().get(0).restorePoints()).isEmpty();
        assertThat(map.lanes().get(0).lastCommit()).isEqualTo(at("13:00:00"));
    }
}
