package io.tidemark.pipeline.rescue.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts equal numbers in two lists that are longer than what is held in memory. */
final class NumberFileTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 70_000})
    void pairs_areCountedWithTheirRepetitions(int size) {
        NumberFile one = new NumberFile(directory.resolve("one"));
        NumberFile other = new NumberFile(directory.resolve("other"));
        Random random = new Random(size);
        for (int i = 0; i < size; i++) {
            long number = random.nextLong();
            one.add(number);
            other.add(i % 2 == 0 ? number : ~number);
            if (i % 10 == 0) {
                other.add(number);
            }
        }

        assertThat(one.pairsWith(other)).isEqualTo(size / 2 + size / 10);
        assertThat(one.pairsWith(one)).isEqualTo(size);
    }

    @Test
    void manyEqualNumbers_endTheSplitting() {
        NumberFile all = new NumberFile(directory.resolve("all"));
        LongStream.range(0, 70_000).forEach(i -> all.add(7));

        assertThat(all.pairsWith(all)).isEqualTo(70_000L * 70_000);
    }
}
