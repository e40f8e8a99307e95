package io.tidemark.pipeline.postgres.wal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata of two segments says whether the second continues the first. */
final class SeamTest {

    private static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    private static final Instant NOON = Instant.parse("2026-11-22T12:00:00Z");

    private static List<Seam> seams(MadeWal wal) {
        byte[] all = wal.wholeSegments();
        List<Seam> seams = new ArrayList<>();
        for (int at = 0; at < all.length; at += SIZE.bytes()) {
            SegmentCheck check = new SegmentCheck(
                    WalSegmentName.of(TimelineId.FIRST, wal.start().plus(at), SIZE),
                    SegmentCheck.Extent.PARTIAL,
                    MadeWal.SYSTEM,
                    TimelineHistory.none(TimelineId.FIRST));
            check.feed(ByteBuffer.wrap(all, at, SIZE.bytes()));
            seams.add(requireNonNull(check.finish().seam()));
        }
        return seams;
    }

    private static boolean isBroken(List<Seam> seams) {
        return seams.stream().reduce(Seam::and).orElseThrow().isBroken();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void walOfOneServer_hasNoBreak_andThatOfAnotherDoesNotContinueIt(long seed) {
        List<Seam> own = seams(MadeWal.ofMuch(new Random(seed), 4 << 20));
        List<Seam> other = seams(MadeWal.ofMuch(new Random(-seed), 4 << 20));

        assertThat(isBroken(own)).isFalse();
        assertThat(isBroken(List.of(own.get(1), other.get(2)))).isTrue();
        assertThat(isBroken(List.of(own.get(1), other.get(3))))
                .as("a segment is missing between them")
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 16, 24, 32, 1000})
    void recordAtTheBorder_isNoBreak_whetherItIsLongOrGivenUp(int room) {
        for (Consumer<MadeWal> record : List.<Consumer<MadeWal>>of(
                wal -> wal.commit(7, NOON), wal -> wal.longCommit(7, NOON, 700_000), wal -> wal.abandoned(20_000))) {
            MadeWal wal = MadeWal.ofDefaults();
            wal.fillUntil(room);
            record.accept(wal);
            wal.commit(8, NOON);

            assertThat(isBroken(seams(wal))).isFalse();
        }
    }

    @Test
    void firstRecordWithoutAPredecessor_beginsAnew_inTheMetadataAndInTheBytes() {
        MadeWal reset = MadeWal.ofDefaults();
        reset.shutDown(NOON);
        reset.switched();
        reset.commit(7, NOON);
        byte[] all = reset.wholeSegments();

        assertThat(seams(reset)).extracting(Seam::beginsAnew).containsExactly(true, false);
        assertThat(Seam.isNewBeginning(ByteBuffer.wrap(all))).isTrue();
        assertThat(Seam.isNewBeginning(ByteBuffer.wrap(all, SIZE.bytes(), SIZE.bytes())))
                .isFalse();
        assertThat(Seam.isNewBeginning(ByteBuffer.allocate(SIZE.bytes()))).isFalse();
    }
}
