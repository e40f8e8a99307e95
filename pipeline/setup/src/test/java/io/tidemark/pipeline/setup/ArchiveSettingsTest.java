package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveSettingsTest {
    @TempDir
    private Path data;

    private static ArchiveSettings withPgTde(String checksums) {
        return new ArchiveSettings(
                "17.6",
                Map.of(
                        "archive_mode", "on",
                        "summarize_wal", "off",
                        "pg_tde.wal_encrypt", "on",
                        "wal_log_hints", "off",
                        "data_checksums", checksums),
                Map.of());
    }

    @Test
    void summaries_beforePostgres17_areNotPossible() {
        assertThat(new ArchiveSettings("16.4", Map.of(), Map.of()).againstSummaries(new LocalServer(data, "")))
                .hasValueSatisfying(why -> assertThat(why).contains("16.4", "17 or later"));
    }

    @Test
    void summaries_whilePgWalHasAnEarlierTimeline_areNotSwitchedOn() throws IOException {
        LocalServer server = new LocalServer(data, "");
        Path wal = Files.createDirectory(data.resolve("pg_wal"));
        Files.createFile(wal.resolve("000000020000000000000004"));
        Files.createFile(wal.resolve("000000020000000000000005"));
        Files.createFile(wal.resolve("00000002.history"));
        assertThat(withPgTde("on").againstSummaries(server)).isEmpty();

        Files.createFile(wal.resolve("000000010000000000000003"));

        assertThat(withPgTde("on").againstSummaries(server)).isPresent();
    }

    @Test
    void summaries_withPgTdeAndWithoutChecksums_needLoggedHintsAndARestart() {
        Map<String, String> withChecksums = withPgTde("on").changesForSummaries();
        Map<String, String> without = withPgTde("off").changesForSummaries();

        assertThat(withChecksums).isEqualTo(Map.of("summarize_wal", "on"));
        assertThat(withPgTde("on").needsRestart(withChecksums)).isFalse();
        assertThat(without).isEqualTo(Map.of("summarize_wal", "on", "wal_log_hints", "on"));
        assertThat(withPgTde("off").needsRestart(without)).isTrue();
    }
}
