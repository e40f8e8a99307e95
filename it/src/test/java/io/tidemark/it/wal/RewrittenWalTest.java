package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.postgres.wal.MadeCopyKey;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.postgres.wal.WaldumpLine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads segments that were rewritten for another principal key with PostgreSQL's own pg_waldump. Every CRC must be right, and
 * no record may be missing.
 */
final class RewrittenWalTest {
    private static final List<String> SEGMENTS = List.of("000000010000000000000001", "000000010000000000000002");

    @ParameterizedTest(name = "PostgreSQL {0}")
    @ValueSource(ints = {15, 16, 17, 18, 19})
    void pgWaldump_readsRewrittenSegmentsToTheEnd(int major) {
        Path waldump = Waldump.program(major).orElse(null);
        Assumptions.assumeTrue(waldump != null, "no pg_waldump of PostgreSQL " + major);
        try (ScratchDirectory scratch = ScratchDirectory.create("tidemark-rewritten-")) {
            Programs programs = Programs.in(scratch, Clock.systemUTC());
            for (TdeRecordSample sample : TdeRecordSample.values()) {
                for (int before : new int[] {8, 64, 2000}) {
                    String where = sample + "-" + before;
                    List<byte[]> made = sample.acrossSegments(major, before);
                    byte[] first = rewritten(SEGMENTS.get(0), made.get(0));
                    byte[] second = rewritten(SEGMENTS.get(1), made.get(1));
                    Path pgWal = scratch.readable(where);
                    scratch.readableFile(where + "/" + SEGMENTS.get(0), first);
                    // pg_waldump takes the segment size from whichever file it finds first, so none may be empty.
                    if (second.length > 0) {
                        scratch.readableFile(where + "/" + SEGMENTS.get(1), second);
                    }

                    List<WaldumpLine> dump = Waldump.ofFirstTimeline(programs, waldump, pgWal, new Lsn(first.length));

                    List<WaldumpLine> read = ReadWal.of(SEGMENTS.get(0), first, second).records().stream()
                            .map(record -> WaldumpLine.of(record, ""))
                            .toList();
                    assertThat(dump.stream().map(RewrittenWalTest::withoutWords))
                            .as(where)
                            .isEqualTo(read)
                            .hasSize(7);
                }
            }
        }
    }

    private static WaldumpLine withoutWords(WaldumpLine line) {
        return new WaldumpLine(
                line.resourceManager(),
                line.lengthWithoutImages(),
                line.totalLength(),
                line.xid(),
                line.start(),
                line.previous(),
                line.blocks(),
                "");
    }

    private static byte[] rewritten(String segment, byte[] bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SegmentRewriter rewriter =
                new SegmentRewriter(WalSegmentName.parse(segment), new MadeCopyKey().rules(), page -> {
                    byte[] copy = new byte[page.remaining()];
                    page.get(copy);
                    out.writeBytes(copy);
                });
        rewriter.feed(ByteBuffer.wrap(bytes));
        rewriter.finish();
        return out.toByteArray();
    }
}
