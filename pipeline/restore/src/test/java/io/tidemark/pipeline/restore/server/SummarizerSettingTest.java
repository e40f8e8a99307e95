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
        "17, summarize_wal = on, ALL_KNOWN, 2, 1, 1",
        "17, summarize_wal = off, ALL_KNOWN, 2, 1, 0",
        "17, summarize_wal = on, ALL_KNOWN, 1, 0, 0",
        "17, #summarize_wal = on, ALL_KNOWN, 2, 0, 0",
        "17, port = 5432, SOME_UNKNOWN, 2, 1, 1",
        "17, port = 5432, SOME_UNKNOWN, 1, 0, 0",
        "16, port = 5432, SOME_UNKNOWN, 2, 0, 0"
    })
    void summarizer_isSwitchedOff_onlyWhereItMayBeOnAndRecoveryLeavesTheTimeline(
            int postgres, String line, SummarizerSetting.Files files, long timeline, int settings, int notes) {
        SummarizerSetting found =
                SummarizerSetting.of(postgres, TimelineId.FIRST, TimelineId.of(timeline), List.of(line + "\n"), files);

        assertThat(found.settings())
                .hasSize(settings)
                .allMatch(setting -> setting.line().equals("summarize_wal = 'off'"));
        assertThat(found.notes()).hasSize(notes);
    }
}
