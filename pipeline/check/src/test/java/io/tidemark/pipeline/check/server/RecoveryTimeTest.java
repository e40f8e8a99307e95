package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecoveryTimeTest {

    private static final long GIB = 1L << 30;

    /** 2 s for the plan, 600 s for 100 GiB of files, and 10 s for each GiB of WAL. */
    private static final Rehearsal.Measured MEASURED =
            new Rehearsal.Measured(642_000, null, 100 * GIB, 600_000, 4 * GIB, 40_000);

    @Test
    void ordinaryRestore_growsWithFilesAndWal() {
        assertThat(RecoveryTime.of(MEASURED, 200 * GIB, RecoveryTime.Way.ORDINARY))
                .singleElement()
                .satisfies(time -> {
                    assertThat(time.with(10 * GIB).toSeconds()).isBetween(1301L, 1302L);
                    assertThat(time.walBytesWithin(Duration.ofMinutes(10))).isNegative();
                });
    }

    @Test
    void instantRecovery_isQuickerWithLittleWal_andSlowerWithMuch() {
        List<RecoveryTime> ways = RecoveryTime.of(MEASURED, 100 * GIB, RecoveryTime.Way.INSTANT);
        RecoveryTime instant = ways.get(1);

        assertThat(instant.with(GIB)).isLessThan(Duration.ofMinutes(1));
        assertThat(instant.with(200 * GIB)).isGreaterThan(ways.get(0).with(200 * GIB));
        assertThat(instant.with(instant.walBytesWithin(Duration.ofMinutes(5))).toSeconds())
                .isBetween(299L, 300L);
    }
}
