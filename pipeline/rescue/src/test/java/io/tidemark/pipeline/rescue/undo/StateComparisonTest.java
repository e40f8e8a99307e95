package io.tidemark.pipeline.rescue.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A state has its ranges between {@code |}. A listed row is {@code page.line.xmin}, and {@code 3#7} stands for three rows with the digest 7. */
final class StateComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        0.1.9 0.2.9|3#7;  0.1.9 0.2.9|3#7;          ''
        0.1.9 0.2.9;      0.2.9 1.1.12;             -0.1 +1.1.12
        0.1.9;            0.1.4294967295;           -0.1 +0.1.4294967295
        0.1.9|17.3.9;     0.1.9;                    -17.3
        0.1.9;            0.1.9|0#0|40.291.12;      +40.291.12
        3#7|3#7;          3#7|3#8;                  ?1
        3#7;              2#7;                      ?0
        3#7|1#5;          3#7;                      ?1
        0#0;              0#0|1#5;                  ?1
        """)
    void everyDifference_isReported(String earlier, String later, String expected, @TempDir Path directory) {
        StateComparison comparison = new StateComparison(directory.resolve("ranges"));
        ranges(later).forEach(comparison::addLater);
        List<String> found = new ArrayList<>();

        comparison.compare(ranges(earlier)::forEach, new StateComparison.Differences() {
            @Override
            public void removed(long page, int line) {
                found.add("-" + page + "." + line);
            }

            @Override
            public void added(long page, int line, long xmin) {
                found.add("+" + page + "." + line + "." + xmin);
            }

            @Override
            public void digestDiffers(PageRange before, PageRange after) {
                found.add("?" + before.number());
            }
        });

        assertThat(String.join(" ", found)).isEqualTo(expected);
    }

    private static List<PageRange> ranges(String state) {
        List<PageRange> ranges = new ArrayList<>();
        for (String range : state.split("\\|", -1)) {
            long[] numbers = Pattern.compile("[0-9]+")
                    .matcher(range)
                    .results()
                    .mapToLong(number -> Long.parseLong(number.group()))
                    .toArray();
            long[] rows = new long[numbers.length / 3];
            for (int i = 0; i < rows.length; i++) {
                rows[i] = PageRange.row(numbers[3 * i], (int) numbers[3 * i + 1], numbers[3 * i + 2]);
            }
            ranges.add(
                    range.contains("#")
                            ? new PageRange(ranges.size(), numbers[0], numbers[1], rows)
                            : new PageRange(ranges.size(), rows.length, 0, rows));
        }
        return ranges;
    }
}
