package io.tidemark.pipeline.rescue.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NumberMapTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5000})
    void fullMap_hasTheLastValueOfEachKey_andTakesNoOtherKey(int size) {
        NumberMap map = new NumberMap(directory.resolve("map"), size);
        LongStream.range(0, size).forEach(i -> map.put(-i << 12, 7));
        LongStream.range(0, size).forEach(i -> map.put(-i << 12, i + 1));

        assertThat(LongStream.range(0, size).allMatch(i -> map.get(-i << 12) == i + 1))
                .isTrue();
        assertThat(map.get(1)).isEqualTo(NumberMap.NONE);
        assertThatThrownBy(() -> map.put(1, 1)).isInstanceOf(IllegalStateException.class);
    }
}
