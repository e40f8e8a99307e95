package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary results must be readable at a glance, so that a problem stands out. */
final class ShortOutputTest {
    @TempDir
    Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void backUp() throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.at("before").backup();
    }

    @Test
    void ordinaryRestore_printsWhatTheManualShows() throws IOException {
        String said = restore();

        assertThat(said.lines()).hasSizeLessThanOrEqualTo(12);
        // The recorded backup is of a stopped directory and has no commit after it, which the manual's example has.
        assertThat(said).contains("note        the backup is of a stopped directory");
        String ordinary =
                said.replaceAll("(?m)^note .*\n", "").replace("none known since the backup", "2026-11-27 02:58:41Z");
        assertThat(ordinary.lines()).allMatch(line -> line.length() <= 100);
        requireInManual(ordinary);
    }

    @Test
    void verbose_addsTheSettingsAndTheNotesOfEveryCopy() {
        assertThat(restore("--verbose"))
                .contains("archive_mode = 'off'", "archiving is off in the copy", "ALTER SYSTEM RESET");
    }

    @Test
    void info_isShortAndOk_untilWalIsMissing() throws IOException {
        cluster.at("keys").archive("89");
        cluster.backup();
        cluster.at("crashed").archive("AB");

        String healthy = cluster.must("info").said().replace(directory + "/repository", "/backup/tidemark");

        assertThat(healthy.lines()).allMatch(line -> line.length() <= 100);
        requireInManual(healthy);
        assertThat(cluster.must("info", "--verbose").said()).contains("keyset ", "timeline ");

        try (Stream<Path> files = Files.walk(directory.resolve("repository"))) {
            for (Path file : files.filter(one -> one.endsWith(RecordedCluster.segment('A')))
                    .toList()) {
                Files.delete(file);
            }
        }
        assertThat(cluster.must("info").said()).contains("gap ").doesNotContain("OK");
    }

    private static void requireInManual(String output) throws IOException {
        String manual = Files.readString(Path.of(System.getProperty("tidemark.root"), "docs/restore.md"));
        assertThat(withoutFigures(manual).contains(withoutFigures(output)))
                .as("docs/restore.md shows\n%s", output)
                .isTrue();
    }

    private String restore(String... more) {
        return cluster.must(Stream.concat(
                                Stream.of(
                                        "restore",
                                        "--to",
                                        directory.resolve("copy").toString()),
                                Stream.of(more))
                        .toArray(String[]::new))
                .said()
                .replace(directory.toString(), "/srv")
                .replaceAll("/[\\w./-]+/pg_ctl", "pg_ctl");
    }

    private static String withoutFigures(String text) {
        return text.replaceAll("\\d{8}T\\d{6}Z-\\w+", "LABEL")
                .replaceAll("[\\d.]+ ([KMG]?i?B|m?s|min)", "N")
                .replaceAll("\\d+", "N")
                .replaceAll(" \\(N[^)]* ago\\)", "")
                .replaceAll(" +", " ");
    }
}
