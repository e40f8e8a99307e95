package io.tidemark.pipeline.base.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DoublingPauseTest {
    @Test
    void pause_doublesUpToTheLongest_andStaysThere() {
        DoublingPause pause = new DoublingPause(Duration.ofMinutes(5), Duration.ofHours(1));

        assertThat(IntStream.of(1, 2, 3, 4, 5, 6, Integer.MAX_VALUE)
                        .mapToObj(pause::after)
                        .map(Duration::toMinutes))
                .containsExactly(5L, 10L, 20L, 40L, 60L, 60L, 60L);
    }

    @Test
    void firstPause_isNoLongerThanTheLongest() {
        assertThat(new DoublingPause(Duration.ofSeconds(10), Duration.ofSeconds(3)).after(1))
                .hasSeconds(3);
    }
}
