package io.tidemark.pipeline.server.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimeEstimateTest {
    private static final long GIB = 1L << 30;
    private static final Rehearsal LAST = new Rehearsal(
            Instant.EPOCH,
            Instant.EPOCH,
            true,
            "db1",
            "the end",
            List.of(),
            null,
            new Rehearsal.Measured(700_000, null, 100 * GIB, 600_000, GIB, 60_000),
            1,
            null,
            null);

    @Test
    void filesAndWal_eachTakeTheirOwnSpeed() {
        assertThat(TimeEstimate.of(LAST, 50 * GIB, 3 * GIB))
                .contains(new TimeEstimate(480, 300, 180, false, Instant.EPOCH, "db1"));
    }

    @Test
    void muchMoreWalThanWasRehearsed_isARoughGuess() {
        assertThat(TimeEstimate.of(LAST, GIB, 11 * GIB).orElseThrow().rough()).isTrue();
    }

    @Test
    void rehearsalThatMostlyStartedPrograms_saysLittleAboutAnotherSize() {
        Rehearsal.Measured measured = new Rehearsal.Measured(10_000, null, GIB, 4000, GIB / 16, 5000);
        Rehearsal brief = new Rehearsal(
                Instant.EPOCH, Instant.EPOCH, true, "db1", "the end", List.of(), null, measured, 1, null, null);

        assertThat(TimeEstimate.of(brief, GIB, GIB / 2).orElseThrow().rough()).isTrue();
        assertThat(TimeEstimate.of(brief, GIB / 8, GIB / 64).orElseThrow().rough())
                .isTrue();
        assertThat(TimeEstimate.of(brief, GIB, GIB / 12).orElseThrow().rough()).isFalse();
    }
}
