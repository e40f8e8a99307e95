package io.tidemark.pipeline.repository.catalog.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class ParameterChangesTest {
    private static final int MIB = 1 << 20;
    private static final int NOOP = 0x20;
    private static final int PARAMETER_CHANGE = 0x60;

    @Test
    void facts_haveTheHighestOfEachSetting() {
        MadeWal made = MadeWal.ofDefaults();
        made.record(0, PARAMETER_CHANGE, change(300, 8, 10, 0, 64));
        made.record(0, NOOP, new byte[100]);
        made.record(0, PARAMETER_CHANGE, change(100, 16, 10, 5, 64));

        Facts facts = ParameterChanges.into(facts(), report(made.wholeSegments()));

        assertThat(ParameterChanges.of(facts)).contains(new StandbySettings(300, 16, 10, 5, 64));
    }

    @Test
    void segmentWithoutChanges_hasAnEmptyField_andOlderFactsHaveNone() {
        MadeWal made = MadeWal.ofDefaults();
        made.record(0, NOOP, new byte[100]);

        Facts facts = ParameterChanges.into(facts(), report(made.wholeSegments()));

        assertThat(facts.json().get(ParameterChanges.FACT)).isEqualTo(new JsonObject());
        assertThat(ParameterChanges.of(facts)).contains(StandbySettings.NONE);
        assertThat(ParameterChanges.of(facts())).isEmpty();
    }

    @Test
    void changeThatContinuesInTheNextSegment_isLeftOut() {
        MadeWal made = MadeWal.ofDefaults();
        while (MIB - made.bytes().length > 200) {
            made.record(0, NOOP, new byte[Math.min(4000, MIB - made.bytes().length - 100)]);
        }
        int left = MIB - made.bytes().length;
        made.record(0, NOOP, new byte[left - 24 - 2 - 40]);
        made.record(0, PARAMETER_CHANGE, change(300, 8, 10, 0, 64));

        Facts facts = ParameterChanges.into(facts(), report(Arrays.copyOf(made.wholeSegments(), MIB)));

        assertThat(facts.json().has(ParameterChanges.FACT)).isFalse();
    }

    private static Facts facts() {
        return Facts.of(Facts.WAL, new ContentDigest("0".repeat(64), MIB), Instant.EPOCH, "test");
    }

    private static byte[] change(int connections, int workers, int senders, int prepared, int locks) {
        return ByteBuffer.allocate(28)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(connections)
                .putInt(workers)
                .putInt(senders)
                .putInt(prepared)
                .putInt(locks)
                .putInt(1)
                .array();
    }

    private static SegmentReport report(byte[] segment) {
        SegmentCheck check = new SegmentCheck(
                WalSegmentName.parse("000000010000000000000001"),
                SegmentCheck.Extent.PARTIAL,
                MadeWal.SYSTEM,
                TimelineHistory.none(TimelineId.FIRST));
        check.feed(ByteBuffer.wrap(segment));
        return check.finish();
    }
}
