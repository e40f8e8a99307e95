package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the rewriting of real records, and of made ones that are cut at any byte by a page or a segment. */
final class SegmentRewriterTest {
    private static final long SEED = 20261218_01;
    private static final int MIB = 1 << 20;
    private static final int PAGE = 8192;
    private static final String FIRST = ReadWal.SECOND_OF_A_MEBIBYTE;
    private static final String SECOND = "000000010000000000000002";
    private static final Map<TdeRecordSample, String> EXPECTED = Map.of(
            TdeRecordSample.ADD_KEY,
                    "AddPrincipalKey[key=PrincipalKeyName[database=16500, provider=-3, name=" + MadeCopyKey.NAME,
            TdeRecordSample.ROTATE_KEY, "Noop",
            TdeRecordSample.WRITE_PROVIDER, "Noop",
            TdeRecordSample.INSTALL_EXTENSION, "InstallExtension[database=16500]",
            TdeRecordSample.DELETE_KEY, "DeletePrincipalKey[database=16500]");

    @ParameterizedTest
    @EnumSource(TdeRecordSample.class)
    @Tag("slow")
    void recordAtEveryPlaceAcrossSegments_isRewrittenWithoutTheOtherSegment(TdeRecordSample sample) {
        for (int before = 0; before <= sample.recordBytes() + 24; before += 8) {
            MadeWal made = sample.before(MIB, before);

            byte[] both = made.wholePages();
            byte[] first = Arrays.copyOf(both, MIB);
            byte[] second = Arrays.copyOfRange(both, MIB, both.length);
            byte[] rewritten = MadeWal.join(rewrite(FIRST, first), rewrite(SECOND, second));

            boolean lost = sample == TdeRecordSample.ADD_KEY && before >= 24 && before < sample.recordBytes();
            check(lost ? "Noop" : EXPECTED.get(sample), made, rewritten, before + " bytes before the segment's end");
        }
    }

    @Test
    @Tag("slow")
    void otherProvider_isWritten_unlessItsRecordIsCutTooEarly() {
        TdeRecordSample sample = TdeRecordSample.WRITE_PROVIDER;
        for (int before = 0; before <= sample.recordBytes() + 24; before += 8) {
            MadeWal made = sample.before(MIB, before);

            byte[] both = made.wholePages();
            byte[] first = Arrays.copyOf(both, MIB);
            byte[] second = Arrays.copyOfRange(both, MIB, both.length);
            MadeCopyKey key = new MadeCopyKey(MadeCopyKey.Provider.ANOTHER);
            byte[] rewritten = MadeWal.join(
                    rewrite(FIRST, first, new Random(before), MIB, key),
                    rewrite(SECOND, second, new Random(before), MIB, key));

            boolean lost = before >= 24 && before < 24 + 5 + 16;
            check(lost ? "Noop" : "WriteKeyProvider[", made, rewritten, before + " bytes before the segment's end");
        }
    }

    @ParameterizedTest
    @EnumSource(TdeRecordSample.class)
    void recordAtEveryPlaceAcrossPages_isRewritten(TdeRecordSample sample) {
        for (int before = 0; before <= sample.recordBytes() + 24; before += 8) {
            MadeWal made = sample.before(3 * PAGE, before);

            check(
                    EXPECTED.get(sample),
                    made,
                    rewrite(FIRST, made.wholePages()),
                    before + " bytes before the page's end");
        }
    }

    @Test
    void realRotations_loseTheirEffect() {
        String segment = "00000001000000000000000D";
        byte[] real = WalFixtures.basic(segment);
        ReadWal was = ReadWal.of(segment, real);

        Random random = new Random(SEED);
        for (int longest : new int[] {7, 5000, MIB}) {
            ReadWal is = ReadWal.of(segment, rewrite(segment, real.clone(), random, longest));

            assertThat(is.end()).isEqualTo(was.end());
            for (int i = 0; i < was.records().size(); i++) {
                WalRecord record = was.records().get(i);
                boolean rotation = MainData.of(record) instanceof TdeData.RotatePrincipalKey;
                assertThat(rotation ? new XlogData.Noop() : record)
                        .isEqualTo(
                                rotation
                                        ? MainData.of(is.records().get(i))
                                        : is.records().get(i));
            }
        }
    }

    @Test
    void segmentsWithoutSuchRecords_stayByteForByte() {
        for (String segment : WalFixtures.BASIC.subList(0, 3)) {
            ReadWal was = ReadWal.of(segment, WalFixtures.basic(segment));
            boolean concerned = was.records().stream()
                    .map(MainData::of)
                    .anyMatch(data -> data instanceof TdeData.RotatePrincipalKey
                            || data instanceof TdeData.AddPrincipalKey
                            || data instanceof TdeData.WriteKeyProvider);
            assertThat(Arrays.equals(rewrite(segment, WalFixtures.basic(segment)), WalFixtures.basic(segment)))
                    .isNotEqualTo(concerned);
        }
    }

    @Test
    void damagedRecord_staysDamaged() {
        MadeWal made = MadeWal.ofDefaults();
        made.record(0, 0x20, new byte[100]);
        Lsn start = TdeRecordSample.ROTATE_KEY.in(made);
        byte[] damaged = made.wholePages();
        damaged[made.at(start) + 100] ^= 1;

        byte[] rewritten = rewrite(FIRST, damaged.clone());

        assertThat(rewritten).isEqualTo(damaged);
        assertThat(ReadWal.of(FIRST, rewritten).end().kind()).isEqualTo(WalEnd.Kind.RECORD_CRC);
    }

    @Test
    void recordsThatCannotBeRewritten_areRefusedByTheirPlace() {
        MadeWal unknown = MadeWal.ofDefaults();
        Lsn start = unknown.record(140, 0x70, new byte[40]);
        assertThatThrownBy(() -> rewrite(FIRST, unknown.wholePages()))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("record at " + start)
                .hasMessageContaining("0x70");

        MadeWal longer = MadeWal.ofDefaults();
        longer.record(140, 0x10, new byte[320]);
        assertThatThrownBy(() -> rewrite(FIRST, longer.wholePages()))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("320 bytes");
        byte[] newer = longer.wholePages();
        newer[0] = 0x7F;
        assertThatThrownBy(() -> rewrite(FIRST, newer)).isInstanceOf(NotInThisVersion.class);
    }

    /** Such files lie in pg_wal before they are used, and are never replayed. */
    @Test
    void filesThatAreNotTheSegmentOfTheirName_stayAsTheyAre() {
        MadeWal made = MadeWal.ofDefaults();
        TdeRecordSample.ROTATE_KEY.in(made);
        byte[] noise = new byte[2 * PAGE];
        new Random(SEED).nextBytes(noise);

        for (byte[] other : List.of(new byte[PAGE], noise, made.wholePages())) {
            assertThat(rewrite(SECOND, other.clone())).isEqualTo(other);
        }
    }

    @Test
    void hostileSegments_comeThroughInFullLengthOrAreRefused() {
        Random random = new Random(SEED);
        System.out.println("seed " + SEED);
        byte[] real = WalFixtures.basic("00000001000000000000000D");
        for (int round = 0; round < 300 * Integer.getInteger("tidemark.effort", 1); round++) {
            byte[] hostile = real.clone();
            for (int i = random.nextInt(40); i >= 0; i--) {
                int at = random.nextInt(MIB);
                Arrays.fill(hostile, at, Math.min(MIB, at + 1 + random.nextInt(30)), (byte) random.nextInt());
            }
            try {
                assertThat(rewrite("00000001000000000000000D", hostile))
                        .as("round " + round)
                        .hasSize(MIB);
            } catch (NotInThisVersion refused) {
                assertThat(refused.getMessage()).contains("00000001000000000000000D");
            }
        }
    }

    private static void check(String expected, MadeWal made, byte[] rewritten, String where) {
        ReadWal was = ReadWal.of(FIRST, made.wholePages());
        ReadWal is = ReadWal.of(FIRST, rewritten);

        assertThat(is.end()).as(where).isEqualTo(was.end());
        assertThat(is.starts()).as(where).isEqualTo(made.records());
        assertThat(is.records().get(3)).isEqualTo(was.records().get(3));
        assertThat(MainData.of(is.records().get(2)).toString()).as(where).contains(expected);
        assertThat(MainData.of(is.records().get(4))).as(where).isEqualTo(new XlogData.Noop());
        requireSameElsewhere(made, rewritten, where);
    }

    private static void requireSameElsewhere(MadeWal made, byte[] rewritten, String where) {
        byte[] was = made.wholePages();
        assertThat(rewritten).as(where).hasSameSizeAs(was);
        int[] changed = {made.at(made.records().get(2)), made.at(made.records().get(4))};
        int[] behind = {made.at(made.records().get(3)), made.at(made.records().get(5))};
        for (int i = 0; i < was.length; i++) {
            boolean within = i >= changed[0] && i < behind[0] || i >= changed[1] && i < behind[1];
            if (was[i] != rewritten[i] && (!within || i % PAGE < 24)) {
                throw new AssertionError("byte " + i + " differs, " + where);
            }
        }
    }

    private static byte[] rewrite(String segment, byte[] bytes) {
        return rewrite(segment, bytes, new Random(bytes.length), MIB);
    }

    private static byte[] rewrite(String segment, byte[] bytes, Random random, int longest) {
        return rewrite(segment, bytes, random, longest, new MadeCopyKey());
    }

    private static byte[] rewrite(String segment, byte[] bytes, Random random, int longest, CopyKey key) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SegmentRewriter rewriter = new SegmentRewriter(
                WalFixtures.name(segment),
                new ReplayRules(key, FixedKeys.NONE, CreatedTablespaces.AS_RECORDED),
                part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.get(copy);
                    out.writeBytes(copy);
                });
        int at = 0;
        while (at < bytes.length) {
            int length = Math.min(bytes.length - at, 1 + random.nextInt(longest));
            rewriter.feed(ByteBuffer.wrap(bytes, at, length));
            at += length;
        }
        rewriter.finish();
        return out.toByteArray();
    }
}
