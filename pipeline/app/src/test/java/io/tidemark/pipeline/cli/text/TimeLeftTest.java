package io.tidemark.pipeline.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

/** Simulates runs with a cost for each step and for each MiB, and with files in different orders. */
final class TimeLeftTest {
    private static final long MIB = 1 << 20;
    private static final int TICK = 500;

    private record Step(long bytes, double milliseconds) {}

    /** Checks the estimate at each tick after the first fifth of the time. */
    private static void rightWithinAQuarter(List<Step> run) {
        double all = run.stream().mapToDouble(Step::milliseconds).sum();
        long bytesLeft = run.stream().mapToLong(Step::bytes).sum();
        long stepsLeft = run.size();
        TimeLeft left = new TimeLeft();
        double now = 0;
        double tick = TICK;
        long bytes = 0;
        long steps = 0;
        for (Step step : run) {
            now += step.milliseconds();
            bytes += step.bytes();
            steps++;
            if (now >= tick) {
                left.add((long) (now - tick + TICK), bytes, steps);
                bytesLeft -= bytes;
                stepsLeft -= steps;
                bytes = 0;
                steps = 0;
                tick = now + TICK;
                if (now > all / 5 && all - now > 10 * TICK) {
                    assertThat(left.of(bytesLeft, stepsLeft))
                            .as("left after %.0f of %.0f ms", now, all)
                            .isCloseTo(all - now, Percentage.withPercentage(25));
                }
            }
        }
    }

    private static List<Step> files(int count, long bytes, double perStep, double perMib) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            for (long at = 0; at < bytes; at += MIB) {
                long step = Math.min(MIB, bytes - at);
                steps.add(new Step(step, perStep + perMib * step / MIB));
            }
        }
        return steps;
    }

    @Test
    void smallFilesFirst_andThenLargeOnes() {
        List<Step> run = files(5_000, 16 << 10, 1, 4);
        run.addAll(files(20, 1000 * MIB, 1, 4));

        rightWithinAQuarter(run);
    }

    @Test
    void manyDatabasesOfSmallFiles_withALargeTableInEach() {
        List<Step> run = new ArrayList<>();
        Random random = new Random(5);
        for (int i = 0; i < 60; i++) {
            run.addAll(files(300, 8 << 10, 6, 3));
            run.addAll(files(1, (100 + random.nextInt(300)) * MIB, 6, 3));
        }
        rightWithinAQuarter(run);
    }

    @Test
    void oneLargeTable() {
        rightWithinAQuarter(files(1, 20_000 * MIB, 0.1, 5));
    }

    @Test
    void nothingButSmallFiles() {
        rightWithinAQuarter(files(100_000, 8 << 10, 2, 1));
    }

    @Test
    void intervalsInWhichNothingEnds_countAsTime() {
        TimeLeft left = new TimeLeft();
        for (int i = 0; i < 20; i++) {
            left.add(TICK, i % 2 == 0 ? 100 * MIB : 0, i % 2 == 0 ? 100 : 0);
        }

        assertThat(left.of(1000 * MIB, 1000)).isCloseTo(10_000, Percentage.withPercentage(10));
    }

    @Test
    void beforeAnythingWasDone_nothingIsSaid() {
        TimeLeft left = new TimeLeft();
        assertThat(left.of(MIB, 1)).isNegative();
        left.add(TICK, 0, 0);
        assertThat(left.of(MIB, 1)).isNegative();
    }
}
