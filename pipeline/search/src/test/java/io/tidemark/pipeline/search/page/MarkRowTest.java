package io.tidemark.pipeline.search.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.search.page.MarkRow.Mark;
import io.tidemark.pipeline.search.page.MarkRow.Placed;
import io.tidemark.pipeline.search.page.MarkRow.Side;
import io.tidemark.pipeline.search.timeline.LaneRow.Kind;
import java.util.List;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class MarkRowTest {
    private static final double RIGHT = 360;

    private static List<Placed> place(List<Double> lines, String words, double... at) {
        return new MarkRow(Kind.RESTORE_POINT, 0, RIGHT, lines)
                .place(DoubleStream.of(at)
                        .mapToObj(x -> new Mark(x, words, "", ""))
                        .toList());
    }

    @Test
    void words_standBehindTheirMark_andBeforeItAtTheEdge_orWhereALineWouldCrossThem() {
        assertThat(place(List.of(), "release", 100, 350))
                .extracting(Placed::side)
                .containsExactly(Side.BEHIND, Side.BEFORE);
        assertThat(place(List.of(120.0), "release", 100))
                .extracting(Placed::side)
                .containsExactly(Side.BEFORE);
    }

    @Test
    void marksThatLieTooClose_becomeOneWithTheirNumber() {
        assertThat(place(List.of(), "x", 100, 105, 110, 300))
                .satisfiesExactly(
                        group -> {
                            assertThat(group.marks()).hasSize(3);
                            assertThat(group.words()).isEqualTo("restore points");
                        },
                        single -> assertThat(single.words()).isEqualTo("x"));
    }

    @Test
    void words_neverTouchTheNextMark() {
        long seed = 25;
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            double[] at = random.doubles(1 + random.nextInt(12), 10, RIGHT - 10)
                    .sorted()
                    .toArray();
            List<Placed> placed = place(List.of(), "W".repeat(1 + random.nextInt(63)), at);
            for (int i = 1; i < placed.size(); i++) {
                assertThat(placed.get(i).begin())
                        .as("seed " + seed + ", round " + round + ": " + placed)
                        .isGreaterThanOrEqualTo(placed.get(i - 1).end());
            }
        }
    }
}
