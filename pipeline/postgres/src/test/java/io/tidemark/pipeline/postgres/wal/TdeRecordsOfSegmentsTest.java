package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which records of pg_tde the check of a segment reports, on real segments and for records that are cut at any byte. */
final class TdeRecordsOfSegmentsTest {
    private static final int MIB = 1 << 20;

    @Test
    void realRotations_areReported() {
        List<WalRecord> found = report(
                        "00000001000000000000000D",
                        WalFixtures.BASIC_SYSTEM,
                        WalFixtures.basic("00000001000000000000000D"))
                .tdeRecords();

        assertThat(found)
                .isEqualTo(
                        ReadWal.of("00000001000000000000000D", WalFixtures.basic("00000001000000000000000D"))
                                .records()
                                .stream()
                                .filter(record -> MainData.of(record) instanceof TdeData.RotatePrincipalKey)
                                .toList())
                .hasSize(3);
    }

    @Test
    void recordsAboutRelations_areNotReported() {
        assertThat(report(
                                "00000001000000000000000A",
                                WalFixtures.BASIC_SYSTEM,
                                WalFixtures.basic("00000001000000000000000A"))
                        .tdeRecords())
                .allMatch(record -> !(MainData.of(record) instanceof TdeData.CreateRelationKey));
    }

    @ParameterizedTest
    @EnumSource(TdeRecordSample.class)
    void recordAcrossSegments_isReportedByOneOfThem(TdeRecordSample sample) {
        for (int before = 0; before <= sample.recordBytes() + 8; before += before < 48 ? 8 : 104) {
            MadeWal made = sample.before(MIB, before);
            byte[] both = made.wholeSegments();
            List<WalRecord> first = told("000000010000000000000001", Arrays.copyOf(both, MIB));
            List<WalRecord> second = told("000000010000000000000002", Arrays.copyOfRange(both, MIB, 2 * MIB));

            Lsn start = made.records().get(2);
            String where = before + " bytes before the segment's end";
            WalRecord told = before >= 24 ? first.get(0) : second.get(0);
            assertThat(told.start().lsn()).as(where).isEqualTo(start);
            assertThat(first.size() + second.size()).as(where).isEqualTo(2);
            boolean cut = before >= 24 && before < sample.recordBytes();
            assertThat(told.isMainDataWhole()).as(where).isEqualTo(!cut);
            if (!cut) {
                WalRecord read = ReadWal.of(made).records().get(2);
                assertThat(MainData.of(told)).as(where).isEqualTo(MainData.of(read));
                assertThat(told.end()).as(where).isEqualTo(read.end());
            }
        }
    }

    @Test
    void damagedRecord_isNotReported() {
        MadeWal made = TdeRecordSample.ROTATE_KEY.before(3 * 8192, 104);
        byte[] damaged = made.wholeSegments();
        damaged[made.at(made.records().get(2)) + 60] ^= 1;

        assertThat(told("000000010000000000000001", damaged))
                .singleElement()
                .extracting(record -> record.start().lsn())
                .isEqualTo(made.records().get(4));
    }

    @Test
    void recordsBeyondTheLimit_areLeftOut() {
        MadeWal made = MadeWal.ofDefaults();
        while (made.bytes().length < MIB - 8192) {
            for (int i = 0; i < 100; i++) {
                made.record(RmgrId.TDE.number(), TdeOperation.DELETE_PRINCIPAL_KEY, new byte[4]);
            }
        }

        assertThat(told("000000010000000000000001", made.wholeSegments())).hasSize(SegmentReport.MAX_TDE_RECORDS);
    }

    private static List<WalRecord> told(String segment, byte[] bytes) {
        return report(segment, MadeWal.SYSTEM, bytes).tdeRecords();
    }

    private static SegmentReport report(String segment, long system, byte[] bytes) {
        SegmentCheck check = new SegmentCheck(
                WalFixtures.name(segment), Extent.PARTIAL, system, TimelineHistory.none(TimelineId.FIRST));
        check.feed(ByteBuffer.wrap(bytes));
        return check.finish();
    }
}
