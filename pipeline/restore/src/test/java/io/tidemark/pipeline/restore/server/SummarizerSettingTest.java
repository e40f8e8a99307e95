package io.tidemark.pipeline.restore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When a restore switches the WAL summarizer off. */
final class SummarizerSettingTest {
    @ParameterizedTest
    @CsvSource({
        "17, summarize_wal = on, ALL_KNOWN, STOPS_THE_SUMMARIZER, 1, 1",
        "17, summarize_wal = off, ALL_KNOWN, STOPS_THE_SUMMARIZER, 1, 0",
        "17, summarize_wal = on, ALL_KNOWN, HARMLESS, 0, 0",
        "17, #summarize_wal = on, ALL_KNOWN, STOPS_THE_SUMMARIZER, 0, 0",
        "17, port = 5432, SOME_UNKNOWN, STOPS_THE_SUMMARIZER, 1, 1",
        "17, port = 5432, SOME_UNKNOWN, HARMLESS, 0, 0",
        "16, port = 5432, SOME_UNKNOWN, STOPS_THE_SUMMARIZER, 0, 0",
        "17, summarize_wal = true, ALL_KNOWN, ENDS_WITH_A_PROMOTION, 1, 1",
        "17, summarize_wal = off, ALL_KNOWN, ENDS_WITH_A_PROMOTION, 0, 0",
        "17, port = 5432, SOME_UNKNOWN, ENDS_WITH_A_PROMOTION, 0, 0"
    })
    void summarizer_isSwitchedOff_whereItWouldGetStuckOrSlowTheReplay(
            int postgres,
            String line,
            SummarizerSetting.Known files,
            SummarizerSetting.Recovery recovery,
            int settings,
            int notes) {
        SummarizerSetting found = SummarizerSetting.of(postgres, recovery, List.of(line + "\n"), files);

        assertThat(found.settings())
                .filteredOn(setting -> setting.name().equals("tidemark.summarize_wal_later"))
                .hasSize(notes);
        assertThat(found.settings())
                .filteredOn(setting -> setting.name().equals("summarize_wal"))
                .hasSize(settings)
                .allMatch(setting ->
                        setting.line().equals(notes == 1 ? "summarize_wal = 'OFF'" : "summarize_wal = 'off'"));
        assertThat(found.notes()).hasSize(notes);
    }

    @ParameterizedTest
    @CsvSource(
            value = {
                "OFF | on | summarize_wal = 'on'",
                "OFF | reset | work_mem = '8MB'",
                "off | on | summarize_wal = 'off'"
            },
            delimiter = '|')
    void endOfThePause_keepsWhatAUserHasSetSince(String value, String later, String lastLine) {
        String file =
                "work_mem = '8MB'\nsummarize_wal = '%s'\ntidemark.summarize_wal_later = '%s'\n".formatted(value, later);

        assertThat(SummarizerSetting.afterThePause(file))
                .endsWith(lastLine + "\n")
                .startsWith("work_mem");
    }

    @ParameterizedTest
    @EnumSource
    void pauseThatTheBackupHas_goesOn_andIsNamed(SummarizerSetting.Recovery recovery) {
        List<String> lines = List.of("summarize_wal = 'OFF'", "tidemark.summarize_wal_later = 'on'");

        SummarizerSetting found = SummarizerSetting.of(
                17, recovery, List.of(String.join("\n", lines)), SummarizerSetting.Known.ALL_KNOWN);

        assertThat(found.settings()).map(setting -> setting.line()).isEqualTo(lines);
        assertThat(found.notes()).hasSize(1);
    }
}
