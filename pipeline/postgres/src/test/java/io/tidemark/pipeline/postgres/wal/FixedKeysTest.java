package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rewrites the records about one database and one provider, wherever a segment cuts them. The log must stay readable. */
final class FixedKeysTest {
    private static final int MIB = 1 << 20;
    private static final List<String> SEGMENTS = List.of(ReadWal.SECOND_OF_A_MEBIBYTE, "000000010000000000000002");

    @ParameterizedTest
    @EnumSource(TdeRecordSample.class)
    void record_isReplacedIfItIsWhole_andLosesItsEffectOtherwise(TdeRecordSample sample) {
        for (int before : new int[] {0, 8, 16, 24, 32, 48, 1216}) {
            byte[] both = sample.before(MIB, before).wholePages();
            List<WalRecord> origins = read(both);
            Lsn start = origins.get(2).start().lsn();
            FixedKeys fixed = new FixedKeys(
                    Map.of((long) TdeRecordSample.DATABASE, new MadeCopyKey().addedTo(TdeRecordSample.DATABASE)),
                    Set.of(start, origins.get(4).start().lsn()),
                    Set.of(),
                    Map.of(start, provider()));

            List<WalRecord> replayed = read(rewritten(both, fixed));

            boolean whole = before < 24 || before >= sample.recordBytes();
            String expected = switch (sample) {
                case ADD_KEY -> whole ? MadeCopyKey.NAME : "Noop";
                case WRITE_PROVIDER -> whole ? "name=renewed" : "Noop";
                case ROTATE_KEY, INSTALL_EXTENSION, DELETE_KEY -> "Noop";
            };
            assertThat(replayed).as("%d bytes before the end", before).hasSameSizeAs(origins);
            assertThat(MainData.of(replayed.get(2)).toString())
                    .as("%d bytes before the end", before)
                    .contains(expected);
        }
    }

    @ParameterizedTest
    @EnumSource(TdeRecordSample.class)
    void recordsOfOtherDatabases_stay(TdeRecordSample sample) {
        byte[] both = sample.before(MIB, 48).wholePages();
        FixedKeys fixed = new FixedKeys(Map.of(7L, new MadeCopyKey().addedTo(7)), Set.of(), Set.of(1160L), Map.of());

        assertThat(Arrays.mismatch(rewritten(both, fixed), both)).isEqualTo(-1);
    }

    private static ByteBuffer provider() {
        return ByteBuffer.wrap(ProviderFile.read(ByteBuffer.allocate(0))
                .with(new ProviderFile.Provider(-2, "renewed", new ProviderFile.FileOptions("/srv/ring")))
                .content());
    }

    private static byte[] rewritten(byte[] both, FixedKeys fixed) {
        ByteBuffer out = ByteBuffer.allocate(both.length);
        for (int i = 0; i < SEGMENTS.size(); i++) {
            SegmentRewriter rewriter = new SegmentRewriter(
                    WalSegmentName.parse(SEGMENTS.get(i)),
                    new ReplayRules(null, fixed, CreatedTablespaces.AS_RECORDED),
                    out::put);
            rewriter.feed(ByteBuffer.wrap(both, i * MIB, Math.min(MIB, both.length - i * MIB)));
            rewriter.finish();
        }
        return out.array();
    }

    private static List<WalRecord> read(byte[] both) {
        return ReadWal.of(SEGMENTS.get(0), both).records();
    }
}
