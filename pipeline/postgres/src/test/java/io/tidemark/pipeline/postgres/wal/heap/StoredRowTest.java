package io.tidemark.pipeline.postgres.wal.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns.Changed;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns.Layout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rows are those of a table with a smallint, a text, an integer, and an integer that was added with a default. */
final class StoredRowTest {
    private static final List<Layout> LAYOUTS = List.of(
            new Layout(2, 2, /* hasMissingValue= */ false),
            new Layout(-1, 4, /* hasMissingValue= */ false),
            new Layout(4, 4, /* hasMissingValue= */ false),
            new Layout(4, 4, /* hasMissingValue= */ true));

    /** (1, 'a', 2), from before the last column was added. */
    private static final String OLD = "0300 0000 18 00 0100 0561 02000000";

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    private static StoredRow row(byte[] bytes) {
        return StoredRow.inRecord(ByteBuffer.wrap(bytes));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        0300 0000 18 00 0100 0561 02000000;                    {}{}
        0300 0000 18 00 0700 0561 03000000;                    {0, 2}{}
        0300 0000 18 00 0100 076162 000000 02000000;           {1}{}
        0300 0000 18 00 0100 0000 14000000 62 000000 02000000; {1}{}
        0300 0100 18 05 0100 0000 02000000;                    {1}{}
        0400 0000 18 00 0100 0561 09000000 05000000;           {2}{3}
        0300 0000 18 00 0100 0561 020000;                      unknown
        0300 0000 18 00 0100 0561 0200000000;                  unknown
        """)
    void differences_areFoundByColumn_whateverHasMoved(String later, String expected) {
        assertThat(row(bytes(OLD))
                        .differences(row(bytes(later)), LAYOUTS)
                        .map(changed -> changed.certain().toString() + changed.possible())
                        .orElse("unknown"))
                .isEqualTo(expected);
    }

    @Test
    void damagedRow_failsOnlyAsDocumented() {
        Random random = new Random(151);
        for (int i = 0; i < 20_000; i++) {
            byte[] damaged = bytes(OLD);
            random.ints(1 + random.nextInt(3), 0, damaged.length).forEach(at -> damaged[at] = (byte) random.nextInt());
            StoredRow row;
            try {
                row = row(damaged);
            } catch (IndexOutOfBoundsException tooShort) {
                continue;
            }
            row(bytes(OLD))
                    .differences(row, LAYOUTS)
                    .map(Changed::certain)
                    .ifPresent(columns -> assertThat(columns.length()).isLessThanOrEqualTo(LAYOUTS.size()));
        }
    }
}
