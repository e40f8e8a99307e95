package io.tidemark.pipeline.repository.catalog.production;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.log.ListedWal;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.testing.cloud.CountingBucket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The daemon's look at the end of the archive does not cost more because old pieces cannot be deleted. */
final class WalTailTest {
    private static final int PIECES_A_SEGMENT = 1024;

    private final TestRepository repository = new TestRepository();

    private static String piece(int segment, int number) {
        long bytes = Wal.SIZE.bytes() / PIECES_A_SEGMENT;
        Lsn start = Wal.segment(1, segment).start(Wal.SIZE).plus(number * bytes);
        return new StreamPiece(Backups.SYSTEM, TimelineId.FIRST, start, start.plus(bytes))
                .objectName()
                .value();
    }

    private void archive(int segment) {
        repository.put(
                ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, segment)),
                new byte[1],
                facts -> facts.with("segmentSize", Wal.SIZE.bytes()),
                TestRepository.ARCHIVED);
    }

    @ParameterizedTest
    @EnumSource(CloudSettings.Vendor.class)
    void piecesOfArchivedSegments_areNotListedAgain_andThoseInAGapStayKnown(CloudSettings.Vendor vendor) {
        IntStream.rangeClosed(1, 50).filter(segment -> segment != 7).forEach(this::archive);
        IntStream.range(0, PIECES_A_SEGMENT)
                .forEach(number -> repository.store().plant(piece(7, number), new byte[1]));
        repository.store().plant(piece(53, 0), new byte[1]);
        Inventory listed = Inventory.all(repository.opened()).get(0);
        listed.segmentSize();

        archive(51);
        CountingBucket bucket = new CountingBucket(vendor);
        bucket.names.addAll(repository.store().names());
        bucket.names.remove(piece(53, 0));
        IntStream.range(PIECES_A_SEGMENT, 53 * PIECES_A_SEGMENT)
                .forEach(at -> bucket.names.add(piece(at / PIECES_A_SEGMENT, at % PIECES_A_SEGMENT)));
        ListedWal tail = WalEnds.tail(bucket.store(), listed, Wal.SIZE);

        assertThat(bucket.requests.get()).isLessThanOrEqualTo(8);
        assertThat(tail.segments().contains(Wal.segment(1, 51))).isTrue();
        for (int segment : List.of(7, 52)) {
            assertThat(tail.streamed().endIn(Wal.segment(1, segment), Wal.SIZE))
                    .isEqualTo(Wal.segment(1, segment).end(Wal.SIZE));
        }
        assertThat(tail.streamed().endIn(Wal.segment(1, 53), Wal.SIZE))
                .as("this piece is gone")
                .isEqualTo(Wal.segment(1, 53).start(Wal.SIZE));
    }
}
