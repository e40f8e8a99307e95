package io.tidemark.pipeline.restore.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a restore switches the WAL summarizer off. */
final class SummarizerSettingTest {
    @ParameterizedTest
    @CsvSource({
        "summarize_wal = on, 2, 1, 1",
        "summarize_wal = off, 2, 1, 0",
        "summarize_wal = on, 1, 0, 0",
        "#summarize_wal = on, 2, 0, 0"
    })
    void summarizer_isSwitchedOff_onlyWhereItIsSetAndRecoveryLeavesTheTimeline(
            String line, long timeline, int settings, int notes) {
        SummarizerSetting found = SummarizerSetting.of(TimelineId.FIRST, TimelineId.of(timeline), List.of(line + "\n"));

        assertThat(found.settings())
                .hasSize(settings)
                .allMatch(setting -> setting.line().equals("summarize_wal = 'off'"));
        assertThat(found.notes()).hasSize(notes);
    }
}
