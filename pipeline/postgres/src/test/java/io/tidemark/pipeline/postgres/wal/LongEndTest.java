package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.NotRead;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records about transactions are read at any length, and only a bounded part of them is held. */
final class LongEndTest {
    private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");
    private static final int XACT = 1;
    private static final int COMMIT_PREPARED = 0xb0;
    private static final int ABORT_PREPARED = 0xc0;
    private static final int TOO_MANY = LongEnd.MOST_ENTRIES + 1;

    @ParameterizedTest
    @CsvSource({"17, 300000, 2, 1", "17, 0, 50000, 0", "18, 3, 50000, 70000", "18, 0, 0, 70000"})
    void longRecord_hasAllItsParts(int major, int subtransactions, int relations, int messages) {
        for (int info : new int[] {COMMIT_PREPARED, ABORT_PREPARED}) {
            WalRecord record = read(major, info, end(major, subtransactions, relations, messages));
            EndRecord end = EndRecord.of(record).orElseThrow();

            assertThat(record.isMainDataWhole()).isFalse();
            assertThat(end.isCommit()).isEqualTo(info == COMMIT_PREPARED);
            assertThat(end.xid()).isEqualTo(700);
            assertThat(end.time()).isEqualTo(EPOCH.plusSeconds(1));
            assertThat(end.xids().size()).isEqualTo(1 + subtransactions);
            assertThat(end.xids().get(subtransactions)).isEqualTo(700L + 2L * subtransactions);
            assertThat(end.hasAllRemovals()).isTrue();
            assertThat(end.completion().droppedRelations().size()).isEqualTo(relations);
            assertThat(end.completion().droppedStatistics().size()).isEqualTo(relations);
            assertThat(end.completion().invalidations()).isEqualTo(messages);
            assertThat(end.completion().prepared()).isEqualTo(new XactData.Prepared(700, "gid"));
        }
    }

    @Test
    void listsThatAreTooLong_giveDoubts_andTheCommitStillCounts() {
        WalRecord record = read(17, COMMIT_PREPARED, end(17, 0, TOO_MANY, TOO_MANY));
        EndRecord commit = EndRecord.commit(record).orElseThrow();

        assertThat(commit.xid()).isEqualTo(700);
        assertThat(commit.hasAllRemovals()).isFalse();
        assertThat(commit.completion().droppedRelations().size()).isEqualTo(LongEnd.MOST_ENTRIES);
        assertThat(XactData.changedRows(record, 5).test(16_400)).isTrue();
        assertThat(XactData.changedRelations(record, 5).test(16_400)).isTrue();
        assertThatThrownBy(() -> XactData.dropsColumn(record, 5, 16_400, new byte[] {'a'}))
                .isInstanceOf(NotInThisVersion.class);
    }

    @Test
    void longRecordThatEndsInsideAList_isMalformed() {
        byte[] cut = Arrays.copyOf(end(17, 400_000, 0, 0), 1_500_000);

        assertThat(((NotRead) MainData.of(read(17, 0x80, cut))).reason()).isEqualTo(NotRead.Reason.MALFORMED);
    }

    @Test
    void longPrepare_namesItsTransaction() {
        byte[] bytes = new byte[80 + 4 * 300_000];
        ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0, 0x57F94534)
                .putInt(8, 700)
                .putInt(28, 300_000)
                .putShort(54, (short) 2)
                .put(72, (byte) 'g');
        WalRecord record = read(17, 0x10, bytes);

        assertThat(MainData.of(record)).isEqualTo(new XactData.Prepare(700, "g", EPOCH, 0, 300_000, 0, 0, null));
        assertThat(EndRecord.mustNotBeLost(record)).isTrue();
    }

    @Test
    void subtransactions_areFoundAcrossTheWraparound() {
        Subtransactions.Builder builder = new Subtransactions.Builder();
        List.of(-3, -2, -1, 3, 4, 9).forEach(builder::add);
        Subtransactions all = builder.build();

        assertThat(List.copyOf(all)).containsExactly(0xfffffffdL, 0xfffffffeL, 0xffffffffL, 3L, 4L, 9L);
        assertThat(List.of(0xfffffffcL, 0xfffffffdL, 0xffffffffL, 2L, 4L, 5L, 9L, 10L))
                .filteredOn(all::contains)
                .containsExactly(0xfffffffdL, 0xffffffffL, 4L, 9L);
    }

    @Test
    void subtransactionsInTooManyRanges_refuseQuestionsAboutTheLaterOnes() {
        Subtransactions.Builder builder = new Subtransactions.Builder();
        for (int i = 1; i <= Subtransactions.MOST_RANGES + 2; i++) {
            builder.add(2 * i);
        }
        Subtransactions all = builder.build();
        long notHeld = 2L * Subtransactions.MOST_RANGES + 2;

        assertThat(all.contains(2L)).isTrue();
        assertThat(all.contains(notHeld + 3)).isFalse();
        assertThatThrownBy(() -> all.contains(notHeld)).isInstanceOf(NotInThisVersion.class);
        assertThatThrownBy(() -> all.get(Subtransactions.MOST_RANGES)).isInstanceOf(NotInThisVersion.class);
        assertThat(all.held().contains(notHeld)).isFalse();
    }

    /** Every other ID is a subtransaction. */
    private static byte[] end(int major, int subtransactions, int relations, int messages) {
        int statistics = major >= 18 ? 16 : 12;
        byte[] bytes = new byte[44 + 4 * subtransactions + (12 + statistics) * relations + 16 * messages];
        ByteBuffer data = ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(1_000_000)
                .putInt(0x19f)
                .putLong(5)
                .putInt(subtransactions);
        for (int i = 1; i <= subtransactions; i++) {
            data.putInt(700 + 2 * i);
        }
        data.putInt(relations);
        for (int i = 0; i < relations; i++) {
            data.putInt(1663).putInt(5).putInt(20_000 + i);
        }
        data.putInt(relations)
                .put(new byte[statistics * relations])
                .putInt(messages)
                .put(new byte[16 * messages])
                .putInt(700)
                .put("gid".getBytes(StandardCharsets.US_ASCII));
        return bytes;
    }

    private static WalRecord read(int major, int info, byte[] mainData) {
        MadeWal made = MadeWal.of(1 << 20, 8192, major);
        made.record(XACT, info, mainData);
        return ReadWal.of(made).records().get(0);
    }
}
