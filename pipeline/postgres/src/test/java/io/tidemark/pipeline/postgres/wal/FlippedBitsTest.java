package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Flips one bit in a record of a real segment. Both the check before archiving and the reader must find it. */
final class FlippedBitsTest {
    private static final long SEED = 20261224_02;
    private static final int ROUNDS = 150 * Integer.getInteger("tidemark.effort", 1);
    private static final int MIB = 1 << 20;

    @Test
    void flippedBitInARecord_isAlwaysFound() {
        System.out.println("seed " + SEED + ", " + ROUNDS + " bits");
        Random random = new Random(SEED);
        for (String segment : List.of(WalFixtures.BASIC.get(0), WalFixtures.BASIC.get(3))) {
            byte[] bytes = WalFixtures.basic(segment);
            List<WalRecord> records = ReadWal.of(segment, bytes).records();
            for (int round = 0; round < ROUNDS; round++) {
                int number = random.nextInt(records.size());
                WalRecord record = records.get(number);
                // Test the header, which decides how the rest is read, as often as the rest.
                int within = random.nextInt(random.nextBoolean() ? RecordHeader.BYTES : record.totalLength());
                int at = place(record, within);
                int bit = 1 << random.nextInt(8);
                bytes[at] ^= (byte) bit;
                String where = segment + ", byte " + within + " of the record at "
                        + record.start().lsn() + ", bit " + bit + ", seed " + SEED;

                ReadWal read = ReadWal.of(segment, bytes);
                assertThat(read.records().size()).as(where + ": " + read.end()).isEqualTo(number);
                assertThat(read.end().kind()).as(where).isNotEqualTo(WalEnd.Kind.INPUT);
                assertThat(foundByArchiving(segment, bytes, record.start().lsn()))
                        .as(where)
                        .isTrue();
                bytes[at] ^= (byte) bit;
            }
        }
    }

    private static int place(WalRecord record, int within) {
        long at = record.start().lsn().value();
        for (int i = 0; i < within; i++) {
            at++;
            if (at % WalPageHeader.PAGE_BYTES == 0) {
                at += WalPageHeader.SHORT_BYTES;
            }
        }
        return (int) (at % MIB);
    }

    private static boolean foundByArchiving(String segment, byte[] bytes, Lsn record) {
        SegmentCheck check = new SegmentCheck(
                WalFixtures.name(segment),
                Extent.WHOLE,
                WalFixtures.BASIC_SYSTEM,
                TimelineHistory.none(WalFixtures.name(segment).timeline()));
        try {
            check.feed(ByteBuffer.wrap(bytes));
            return check.finish().badRecords().contains(record);
        } catch (IntegrityFailed refused) {
            return true;
        }
    }
}
