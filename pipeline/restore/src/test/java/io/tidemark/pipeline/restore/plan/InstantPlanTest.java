package io.tidemark.pipeline.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the plan warns of a long replay. The first three cases are those of the benchmark. */
final class InstantPlanTest {
    private static final InstantRecovery INSTANT =
            new InstantRecovery("1", FillingRecord.Mode.ALL, 0, Path.of("tidemark-fs"), List.of());

    @ParameterizedTest
    @CsvSource({"940, 160, false", "9300, 160, false", "940, 1120, true", "9300, 1120, false", "9300, 4000, true"})
    void instantIsCalledSlower_ifTheReplayOutweighsTheFiles(long filesMiB, long walMiB, boolean isSlower) {
        assertThat(new InstantPlan(INSTANT, filesMiB << 20, 0).notes(walMiB << 20, 17))
                .filteredOn(note -> note.text().contains("the slower way"))
                .hasSize(isSlower ? 1 : 0);
    }
}
