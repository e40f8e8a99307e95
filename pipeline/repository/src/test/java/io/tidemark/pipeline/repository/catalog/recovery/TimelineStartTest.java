package io.tidemark.pipeline.repository.catalog.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server was promoted at two o'clock, but its repository could not be reached before three. */
final class TimelineStartTest {
    private static final int MIB = 1 << 20;
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(MadeWal.SYSTEM);
    private static final int END_OF_RECOVERY = 0x90;
    private static final Instant PROMOTED = Instant.parse("2026-11-27T02:00:00.000007Z");
    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    private final TestRepository repository = new TestRepository();

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void timeline_beganWhenTheServerWasPromoted_notWhenItsHistoryWasArchived() {
        MadeWal wal = MadeWal.ofDefaults();
        wal.timeline(2);
        wal.record(0, 0x20, new byte[50]);
        long micros = Duration.between(POSTGRES_EPOCH, PROMOTED).toNanos() / 1000;
        wal.record(
                0,
                END_OF_RECOVERY,
                ByteBuffer.allocate(24)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(micros)
                        .putInt(2)
                        .putInt(1)
                        .putInt(1)
                        .array());
        wal.record(0, 0x20, new byte[50]);
        wal.switched();
        repository.put(
                ObjectNames.segment(SYSTEM, WalSegmentName.parse("000000020000000000000001")),
                wal.wholeSegments(),
                facts -> facts,
                TestRepository.ARCHIVED);

        assertThat(exactly().begun()).isEqualTo(PROMOTED);
    }

    @Test
    void timelineWithoutWal_beganWhenItsHistoryWasArchived() {
        assertThat(exactly().begun()).isEqualTo(TestRepository.ARCHIVED);
    }

    private StoredHistory exactly() {
        StoredHistory known = new StoredHistory(
                TimelineHistory.parse(Wal.timeline(2), "1\t0/100100\tno recovery target specified\n"),
                TestRepository.ARCHIVED);
        return new TimelineStart(repository.objects(), SYSTEM, new WalSegmentSize(MIB)).exactly(known);
    }
}
