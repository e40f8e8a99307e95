package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how CREATE TABLESPACE is rewritten for a copy, with a record that is cut at any byte by a page or a segment. */
final class TablespaceRecordTest {
    private static final int MIB = 1 << 20;
    private static final int PAGE = 8192;
    private static final int TABLESPACE = 16_400;
    private static final List<String> SEGMENTS = List.of("000000010000000000000001", "000000010000000000000002");

    @ParameterizedTest
    @ValueSource(ints = {2, 9, 240, 300, 1000})
    void locationAcrossSegments_isRemoved_andTheRecordStaysValid(int pathBytes) {
        for (int before = 0; before <= Math.min(pathBytes + 56, 400); before += 8) {
            MadeWal made = before(MIB, before, pathBytes);

            byte[] both = made.wholePages();
            byte[] rewritten = MadeWal.join(
                    rewrite(0, Arrays.copyOf(both, MIB), CreatedTablespaces.INSIDE),
                    rewrite(1, Arrays.copyOfRange(both, MIB, both.length), CreatedTablespaces.INSIDE));

            int location = pathBytes + 5 < 256 ? 30 : 33;
            check(made, rewritten, before >= 24 && before <= location, before + " bytes before the segment's end");
        }
    }

    @Test
    void locationAcrossPages_isRemoved() {
        for (int before = 0; before <= 80; before += 8) {
            MadeWal made = before(3 * PAGE, before, 20);

            check(
                    made,
                    rewrite(0, made.wholePages(), CreatedTablespaces.INSIDE),
                    false,
                    before + " bytes before the page's end");
        }
    }

    @Test
    void rules_receiveTheOidAndTheLocationOfATablespace() {
        MadeWal made = before(MIB, 0, 9);
        byte[] second = Arrays.copyOfRange(made.wholePages(), MIB, made.wholePages().length);
        List<String> asked = new ArrayList<>();

        byte[] rewritten = rewrite(1, second, (tablespace, location) -> {
            asked.add(tablespace + " " + new String(location, StandardCharsets.US_ASCII));
            return CreatedTablespaces.Place.AS_RECORDED;
        });

        assertThat(asked).containsExactly(TABLESPACE + " /" + "x".repeat(8));
        assertThat(rewritten).isEqualTo(second);
    }

    @Test
    void otherRecordsOfTablespaces_stay() {
        MadeWal made = MadeWal.ofDefaults();
        made.record(RmgrId.TABLESPACE.number(), 0x10, new byte[] {16, 64, 0, 0});

        assertThat(rewrite(0, made.wholePages(), CreatedTablespaces.INSIDE)).isEqualTo(made.wholePages());
    }

    /** Makes a log of four records. The third creates a tablespace and begins so many bytes before the border. */
    private static MadeWal before(int border, int bytes, int pathBytes) {
        MadeWal made = MadeWal.ofDefaults();
        made.record(0, 0x20, new byte[100]);
        int begin = (made.bytes().length + 7) & ~7;
        made.record(0, 0x20, new byte[border - bytes - begin - (border / PAGE - 1) * 24 - 29]);
        ByteBuffer data = ByteBuffer.allocate(Integer.BYTES + pathBytes + 1).order(ByteOrder.LITTLE_ENDIAN);
        data.putInt(TABLESPACE).put(("/" + "x".repeat(pathBytes - 1)).getBytes(StandardCharsets.US_ASCII));
        Lsn start = made.record(RmgrId.TABLESPACE.number(), 0, data.array());
        assertThat(made.at(start)).isEqualTo(bytes > 0 ? border - bytes : border + (border == MIB ? 40 : 24));
        made.record(10, 0x30, new byte[20]);
        return made;
    }

    private static void check(MadeWal made, byte[] rewritten, boolean lost, String where) {
        ReadWal was = ReadWal.of(SEGMENTS.get(0), made.wholePages());
        ReadWal is = ReadWal.of(SEGMENTS.get(0), rewritten);
        assertThat(is.end()).as(where).isEqualTo(was.end());
        assertThat(is.starts()).as(where).isEqualTo(made.records());
        assertThat(is.records().get(3)).as(where).isEqualTo(was.records().get(3));
        if (lost) {
            assertThat(MainData.of(is.records().get(2))).as(where).isEqualTo(new XlogData.Noop());
            return;
        }
        ByteBuffer data = is.records().get(2).mainData().order(ByteOrder.LITTLE_ENDIAN);
        assertThat(data.getInt(0)).as(where).isEqualTo(TABLESPACE);
        assertThat(data.get(4)).as(where).isZero();
        assertThat(is.records().get(2).resourceManager()).as(where).isEqualTo(RmgrId.TABLESPACE);
    }

    private static byte[] rewrite(int segment, byte[] bytes, CreatedTablespaces tablespaces) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SegmentRewriter rewriter = new SegmentRewriter(
                WalFixtures.name(SEGMENTS.get(segment)), new ReplayRules(null, FixedKeys.NONE, tablespaces), part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.get(copy);
                    out.writeBytes(copy);
                });
        rewriter.feed(ByteBuffer.wrap(bytes));
        rewriter.finish();
        return out.toByteArray();
    }
}
