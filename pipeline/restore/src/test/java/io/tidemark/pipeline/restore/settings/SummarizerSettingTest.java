package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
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

        assertThat(found.settings()).filteredOn(TemporaryUntil::isMark).hasSize(notes);
        assertThat(found.settings())
                .filteredOn(setting -> setting.name().equals("summarize_wal"))
                .hasSize(settings)
                .allMatch(setting ->
                        setting.line().equals(notes == 1 ? "summarize_wal = 'OFF'" : "summarize_wal = 'off'"));
        assertThat(found.notes()).hasSize(notes);
    }

    @Test
    void endOfThePause_bringsTheOriginsLineBack() {
        String origin = "summarize_wal = 'on'\n";
        SummarizerSetting pause = SummarizerSetting.of(
                17,
                SummarizerSetting.Recovery.ENDS_WITH_A_PROMOTION,
                List.of(origin),
                SummarizerSetting.Known.ALL_KNOWN);
        String paused = AutoConf.rewrite(
                        origin.getBytes(StandardCharsets.UTF_8), pause.settings(), Set.of(), "restored")
                .content();

        assertThat(AutoConf.has(paused, SummarizerSetting.PAUSED)).isTrue();
        assertThat(TemporaryUntil.OLD_WAL_GONE.without(paused)).isEqualTo(origin + "# restored\n");
    }

    @ParameterizedTest
    @EnumSource
    void pauseThatTheBackupHas_goesOn_andIsNamed(SummarizerSetting.Recovery recovery) {
        List<String> lines = List.of("summarize_wal = 'OFF'", "tidemark_until_old_wal_gone.summarize_wal = 'OFF'");

        SummarizerSetting found = SummarizerSetting.of(
                17, recovery, List.of(String.join("\n", lines)), SummarizerSetting.Known.ALL_KNOWN);

        assertThat(found.settings()).map(setting -> setting.line()).isEqualTo(lines);
        assertThat(found.notes()).hasSize(1);
    }
}
