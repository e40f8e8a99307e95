package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamCheckTest {
    private static final int NOOP = 0x20;

    private final MadeWal made = MadeWal.ofDefaults();
    private final StreamCheck check = new StreamCheck(
            WalSegmentName.of(TimelineId.FIRST, made.start(), WalSegmentSize.MIN),
            TimelineHistory.none(TimelineId.FIRST),
            WalSegmentSize.MIN,
            MadeWal.SYSTEM);

    @ParameterizedTest
    @ValueSource(ints = {7, 8192, 100_000})
    void longAndAbandonedRecordsAndSwitches_passInMessagesOfAnyLength(int length) {
        made.record(RmgrId.XLOG.number(), NOOP, new byte[1_500_000]);
        made.abandoned(20_000);
        made.commit(700, Instant.EPOCH);
        made.switched();
        made.commit(701, Instant.EPOCH);
        byte[] wal = made.bytes();

        for (int at = 0; at < wal.length; at += length) {
            assertThat(check.fault(ByteBuffer.wrap(wal, at, Math.min(length, wal.length - at))))
                    .isEmpty();
        }
    }

    @Test
    void walOfANewerServer_passes_unlessASegmentDoesNotBeginRight() {
        made.commit(700, Instant.EPOCH);
        byte[] wal = made.wholeSegments();
        wal[0] = (byte) 0xF0;

        assertThat(check.fault(ByteBuffer.wrap(wal))).isEmpty();
        assertThat(check.fault(ByteBuffer.wrap(wal))).get().asString().contains("is not the beginning");
    }
}
