package io.tidemark.pipeline.repository.catalog.recovery;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.testing.RecordingStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WalTimesTest {
    /** A synchronous receiver stores a piece for each commit, and {@code check} may run each minute. */
    @ParameterizedTest
    @ValueSource(ints = {0, 300_000})
    void lastCommit_ofStreamedWal_isFoundInTheLastPieces(int bytesAfterIt) {
        Instant noon = Instant.parse("2026-11-22T12:00:00Z");
        MadeWal wal = MadeWal.from(new Lsn(1 << 20));
        List<Lsn> ends = new ArrayList<>(List.of(wal.start()));
        for (int i = 1; i <= 600; i++) {
            wal.record(0, 0x20, new byte[1000]);
            wal.commit(i, noon.plusSeconds(i));
            ends.add(wal.position());
        }
        wal.record(0, 0x20, new byte[1 + bytesAfterIt]);
        ends.add(wal.position());
        byte[] all = wal.wholeSegments();
        try (MadeArchive archive = new MadeArchive()) {
            for (int i = 1; i < ends.size(); i++) {
                await(SmallDocuments.put(
                        archive.objects(),
                        ObjectNames.streamPiece(MadeArchive.SYSTEM, TimelineId.FIRST, ends.get(i - 1), ends.get(i)),
                        StreamedSegments.KIND,
                        Arrays.copyOfRange(all, (int) ends.get(i - 1).distanceFrom(wal.start()), (int)
                                ends.get(i).distanceFrom(wal.start())),
                        noon));
            }
            RecordingStore store = new RecordingStore(archive.store());
            WalSegmentName segment = WalSegmentName.of(TimelineId.FIRST, wal.start(), MadeArchive.SIZE);

            assertThat(new WalTimes(archive.objectsOn(store), MadeArchive.SYSTEM, MadeArchive.SIZE)
                            .lastCommit(List.of(new LogSpan(segment, segment))))
                    .contains(noon.plusSeconds(600));

            assertThat(store.taken().size()).isLessThan(50);
        }
    }
}
