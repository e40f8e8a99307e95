package io.tidemark.pipeline.repository.catalog.spans;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which streamed segments a recovery can use. Positions are given in segments of 1 MiB, so 2.5 is the middle of segment 2. */
final class StreamedWalTest {
    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;

    private final StreamedWal streamed = new StreamedWal();
    private final SegmentRuns archived = new SegmentRuns();

    StreamedWalTest() {
        archive(1, 1);
    }

    @Test
    void piecesBehindTheArchive_extendTheWalToTheirEnd() {
        stream(1, 1.5, 2, 2.25, 3, 3.5);

        WalReach reach = reach(TimelineHistory.none(TimelineId.FIRST));

        assertThat(reach.lastPosition(SIZE)).isEqualTo(at(3.5));
        assertThat(reach.gaps()).isEmpty();
    }

    @Test
    void holeInTheLastSegment_isAGap() {
        stream(1, 2, 2.25);
        stream(1, 2.5, 2.75);

        assertGapAtSegmentTwo(TimelineHistory.none(TimelineId.FIRST));
    }

    @Test
    void unfinishedSegmentBeforeAnArchivedOne_isAGap() {
        stream(1, 2, 2.5);
        archive(1, 3);

        assertGapAtSegmentTwo(TimelineHistory.none(TimelineId.FIRST));
    }

    @Test
    void unfinishedSegmentBeforeTheBranchPointsSegment_isAGap() {
        stream(1, 2, 2.5);
        archive(2, 3);

        assertGapAtSegmentTwo(branchingAt(3.25));
    }

    @Test
    void newTimelineWithoutWal_endsAtItsBranchPoint_althoughItsParentHasMore() {
        stream(1, 2, 2.75);

        WalReach reach = reach(branchingAt(2.5));

        assertThat(reach.through()).isEqualTo(segment(2, 2));
        assertThat(reach.lastPosition(SIZE)).isEqualTo(at(2.5));
    }

    @Test
    void secondListing_fillsTheHolesOfTheFirst() {
        stream(1, 2, 2.25);
        stream(1, 2.5, 2.75);
        StreamedWal second = new StreamedWal();
        second.add(piece(1, 2.25, 2.5));

        assertThat(streamed.and(second).endIn(segment(1, 2), SIZE)).isEqualTo(at(2.75));
    }

    private void assertGapAtSegmentTwo(TimelineHistory history) {
        WalReach reach = reach(history);
        assertThat(reach.lastPosition(SIZE)).isEqualTo(at(2));
        assertThat(reach.gaps()).containsExactly(new WalReach.Gap(segment(1, 2), segment(1, 2)));
    }

    private WalReach reach(TimelineHistory history) {
        SegmentRuns wal = archived.copy();
        streamed.addTo(wal, SIZE, archived::contains, List.of(history), List.of(history));
        return WalReach.along(TimelinePath.of(history), at(1), SIZE, wal);
    }

    private static TimelineHistory branchingAt(double position) {
        return new TimelineHistory(
                TimelineId.of(2), List.of(new TimelineHistory.Ancestor(TimelineId.FIRST, at(position))));
    }

    private void archive(int timeline, int number) {
        archived.add(segment(timeline, number), 1);
    }

    private void stream(int timeline, double... positions) {
        for (int i = 1; i < positions.length; i++) {
            streamed.add(piece(timeline, positions[i - 1], positions[i]));
        }
    }

    private static StreamPiece piece(int timeline, double from, double to) {
        return new StreamPiece(new SystemIdentifier(1), TimelineId.of(timeline), at(from), at(to));
    }

    private static WalSegmentName segment(int timeline, int number) {
        return WalSegmentName.of(TimelineId.of(timeline), at(number), SIZE);
    }

    private static Lsn at(double segments) {
        return new Lsn((long) (segments * SIZE.bytes()));
    }
}
