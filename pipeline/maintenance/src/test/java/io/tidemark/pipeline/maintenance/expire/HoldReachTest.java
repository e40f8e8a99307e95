package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A hold names the same end of the WAL as the other commands. */
final class HoldReachTest {
    private final Estate estate = new Estate();
    private final BackupLabel label = estate.backup(null);

    @Test
    void aMissingSegment_endsTheWal() {
        estate.archive(3);
        estate.archive(5);

        assertThat(walTo()).isEqualTo(Estate.name(3));
    }

    @Test
    void aSegmentThatWasOnlyStreamed_isNoGap() {
        for (int mebibyte = 0; mebibyte < 16; mebibyte++) {
            Lsn start = Estate.name(3).start(Estate.SIZE).plus((long) mebibyte << 20);
            StreamPiece piece = new StreamPiece(Estate.SYSTEM, TimelineId.FIRST, start, start.plus(1 << 20));
            estate.put(piece.objectName(), StreamedSegments.KIND, new byte[] {3});
        }
        estate.archive(4);

        assertThat(RootInfo.of(estate.repository)
                        .systems()
                        .get(0)
                        .timelines()
                        .get(0)
                        .gaps())
                .isEmpty();
        assertThat(walTo()).isEqualTo(Estate.name(4));
    }

    private @Nullable WalSegmentName walTo() {
        return new Holds(estate.writer())
                .hold(estate.repository, label)
                .orElseThrow()
                .walTo();
    }
}
