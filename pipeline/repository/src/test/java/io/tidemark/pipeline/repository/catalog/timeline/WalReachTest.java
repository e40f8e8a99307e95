package io.tidemark.pipeline.repository.catalog.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import org.junit.jupiter.api.Test;

final class WalReachTest {
    private static final String FORK = "1\t0/5000100\tno recovery target specified\n";

    @Test
    void reach_withoutGap_goesToTheLastSegment() {
        WalReach reach = new Wal().has(1, 2, 9).reach(1, "0/3000028");

        assertThat(reach.first()).isEqualTo(Wal.segment(1, 3));
        assertThat(reach.through()).isEqualTo(Wal.segment(1, 9));
        assertThat(reach.segments()).isEqualTo(7);
        assertThat(reach.storedBytes()).isEqualTo(700);
        assertThat(reach.gaps()).isEmpty();
        assertThat(reach.end(Wal.SIZE)).isEqualTo(Lsn.parse("0/A000000"));
    }

    @Test
    void reach_acrossTheMiddleDigits_isStillInARow() {
        WalReach reach = new Wal().has(1, 254, 258).reach(1, "0/FE000028");

        assertThat(reach.through()).isEqualTo(Wal.segment(1, 258));
        assertThat(reach.segments()).isEqualTo(5);
    }

    @Test
    void segmentsThatAreAddedLater_closeTheGap() {
        SegmentRuns runs = new SegmentRuns();
        for (long number : new long[] {3, 4, 8, 9}) {
            runs.add(Wal.segment(1, number), 100);
        }

        for (long number : new long[] {6, 7, 5, 11, 2}) {
            runs.add(Wal.segment(1, number), 10);
        }

        assertThat(runs.runOf(Wal.segment(1, 5)))
                .contains(new SegmentRuns.Run(Wal.segment(1, 2), Wal.segment(1, 9), 440));
        assertThat(runs.runOf(Wal.segment(1, 10))).isEmpty();
        assertThat(runs.extent(TimelineId.FIRST).map(LogSpan::last)).contains(Wal.segment(1, 11));
    }

    /** The names go from FE to 101 without a gap, but with segments of 16 MiB no name ends with more than FF. */
    @Test
    void runThatGoesOnBeyondTheNamesOfASegmentSize_isCut() {
        SegmentRuns runs = new SegmentRuns();
        for (int number = 0xFE; number <= 0x101; number++) {
            runs.add(new WalSegmentName(TimelineId.FIRST, 0, number), 100);
        }
        runs.add(new WalSegmentName(TimelineId.FIRST, 1, 0x100), 100);

        assertThat(runs.leaveOut(Wal.SIZE))
                .extracting(Object::toString)
                .containsExactly("000000010000000000000101", "000000010000000100000100");

        assertThat(runs.runOf(Wal.segment(1, 0xFE)))
                .contains(new SegmentRuns.Run(Wal.segment(1, 0xFE), Wal.segment(1, 0xFF), 200));
        assertThat(runs.extent(TimelineId.FIRST).map(LogSpan::last)).contains(Wal.segment(1, 0xFF));
    }

    @Test
    void reach_withoutAnySegment_endsWhereItBegins() {
        WalReach reach = new Wal().has(1, 1, 2).reach(1, "0/3000028");

        assertThat(reach.through()).isNull();
        assertThat(reach.gaps()).isEmpty();
        assertThat(reach.end(Wal.SIZE)).isEqualTo(Lsn.parse("0/3000000"));
    }

    @Test
    void reach_beforeGaps_namesThem() {
        WalReach reach = new Wal().has(1, 3, 4).has(1, 6, 6).has(1, 9, 10).reach(1, "0/3000028");

        assertThat(reach.through()).isEqualTo(Wal.segment(1, 4));
        assertThat(reach.gaps())
                .extracting(Object::toString)
                .containsExactly("000000010000000000000005", "000000010000000000000007 to 000000010000000000000008");
    }

    @Test
    void reach_withTheFirstSegmentMissing_isAGap() {
        WalReach reach = new Wal().has(1, 4, 5).reach(1, "0/3000028");

        assertThat(reach.through()).isNull();
        assertThat(reach.gaps()).extracting(Object::toString).containsExactly("000000010000000000000003");
    }

    @Test
    void reach_alongAFork_readsTheSegmentOfTheSwitchFromTheNewTimeline() {
        WalReach reach = new Wal()
                .has(1, 3, 8)
                .has(2, 5, 7)
                .history(2, "2026-11-27T00:00:00Z", FORK)
                .reach(2, "0/3000028");

        assertThat(reach.through()).isEqualTo(Wal.segment(2, 7));
        assertThat(reach.segments()).isEqualTo(5);
        assertThat(reach.gaps()).isEmpty();
    }

    @Test
    void reach_alongAFork_doesNotTakeTheOldTimelinesWalForIt() {
        WalReach reach = new Wal()
                .has(1, 3, 8)
                .has(2, 6, 7)
                .history(2, "2026-11-27T00:00:00Z", FORK)
                .reach(2, "0/3000028");

        assertThat(reach.through()).isEqualTo(Wal.segment(1, 4));
        assertThat(reach.gaps()).extracting(Object::toString).containsExactly("000000020000000000000005");
    }

    @Test
    void reach_toATimelineWithoutWal_endsBeforeTheSwitch() {
        WalReach reach =
                new Wal().has(1, 3, 8).history(2, "2026-11-27T00:00:00Z", FORK).reach(2, "0/3000028");

        assertThat(reach.through()).isEqualTo(Wal.segment(1, 4));
        assertThat(reach.gaps()).isEmpty();
    }

    @Test
    void path_atASwitchOnASegmentsBorder_readsTheOldTimelineUpToIt() {
        TimelinePath path = TimelinePath.of(TimelineHistory.parse(new TimelineId(2), "1\t0/5000000\tat the border\n"));

        assertThat(path.segmentAt(Lsn.parse("0/4FFFFFF"), Wal.SIZE)).isEqualTo(Wal.segment(1, 4));
        assertThat(path.segmentAt(Lsn.parse("0/5000000"), Wal.SIZE)).isEqualTo(Wal.segment(2, 5));
    }

    @Test
    void path_containsThePointOfTheSwitchOnBothSides() {
        TimelinePath path = TimelinePath.of(TimelineHistory.parse(new TimelineId(2), FORK));

        assertThat(path.contains(location(1, "0/5000100"))).isTrue();
        assertThat(path.contains(location(1, "0/5000101"))).isFalse();
        assertThat(path.contains(location(2, "0/5000100"))).isTrue();
        assertThat(path.contains(location(2, "0/5000000"))).isFalse();
        assertThat(path.contains(location(3, "0/9000000"))).isFalse();
        assertThat(path).hasToString("1 to 0/5000100, then 2");
    }

    /**
     * With PostgreSQL 17, a recovery can end at a point before timeline 2 began, although timeline 2 was its target timeline.
     */
    @Test
    void path_ofARecoveryThatEndedBeforeItsTargetTimeline_leavesTheOneThatItWasOn() {
        TimelineHistory third = TimelineHistory.parse(new TimelineId(3), "1\t0/5000000\ta\n2\t0/4000000\tb\n");
        TimelineHistory fourth =
                TimelineHistory.parse(new TimelineId(4), "1\t0/5000000\ta\n2\t0/4000000\tb\n3\t0/7000000\tc\n");

        assertThat(TimelinePath.of(third)).hasToString("1 to 0/4000000, then 3");
        assertThat(TimelinePath.of(fourth)).hasToString("1 to 0/4000000, then 3 to 0/7000000, then 4");
        assertThat(third.ownerOf(Lsn.parse("0/4800000"))).isEqualTo(new TimelineId(3));
    }

    private static WalLocation location(int timeline, String lsn) {
        return new WalLocation(new TimelineId(timeline), Lsn.parse(lsn));
    }
}
