package io.tidemark.pipeline.check.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All expectations come from {@code postgres -C port} of PostgreSQL 17 with the same files. */
final class ServerConfigurationTest {
    private static final String NO_START = ", so the server will not start again";

    @TempDir
    Path directory;

    /** @param latin1 each character stands for one byte of the file */
    private List<String> found(String latin1, int majorVersion) throws IOException {
        Path file = Files.write(directory.resolve("postgresql.conf"), latin1.getBytes(StandardCharsets.ISO_8859_1));
        return ServerFiles.judged("settings", ServerConfiguration.read(file), majorVersion).stream()
                .map(Finding::text)
                .map(text -> text.replace(directory + "/", "").replace(NO_START, "!"))
                .toList();
    }

    @Test
    void settingsThatDoNotExist_areReportedWithTheirLine() throws IOException {
        String text = """
                # lock_memory = true
                shared_buffers = 128MB
                lock_memory = true
                  Standby_Mode 'on' # any byte: BYTE
                promote_trigger_file = '/tmp/x'
                """.replace("BYTE", "\u0085");

        assertThat(found(text, 17))
                .containsExactly(
                        "postgresql.conf:3: no such setting: lock_memory!",
                        "postgresql.conf:4: no such setting: standby_mode!",
                        "postgresql.conf:5: no such setting: promote_trigger_file!");
        assertThat(found(text, 15)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wal_keep_segments = 64\r\n",
                "wal_keep_segments=64",
                "\twal_keep_segments\t64\t# f\u00fcr die Kasse\r\n",
                "wal_keep_segments'64'#x\n",
                "WAL_KEEP_SEGMENTS = '64'\n\n",
            })
    void deadSetting_isFound_howeverTheFileWasSaved(String text) throws IOException {
        assertThat(found(text, 17)).containsExactly("postgresql.conf:1: no such setting: wal_keep_segments!");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port = 6 # x\r\nwork_mem = 4MB#x\nport=7#c",
                "# caf\u00e9\nport=6\n",
                "search_path = '\"$user\", public'\nport = 0x10",
                "archive_command = 'it''s \\' x'\nport=7",
                "lc_messages=C.UTF-8\ntimezone=Europe/Berlin\n",
                "auto_explain.log_min_duration = -1\n",
                "seq_page_cost = 1.5\nrandom_page_cost = .5e1",
                "include_if_exists 'none.conf'\n",
                "",
            })
    void fileThatAServerTakes_hasNoFindings(String text) throws IOException {
        assertThat(found(text, 17)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "\u00ef\u00bb\u00bf# comment\\nport=6|postgresql.conf:1: the file begins with a byte order mark!",
                "port\u00c2\u00a0= 6|postgresql.conf:1: the name of the setting: it has a no-break space (U+00A0), as is common in text copied from a web page!",
                "#\\narchive_command = \u00e2\u0080\u0098cp %p\u00e2\u0080\u0099|postgresql.conf:2: syntax error: it has a left single quotation mark (U+2018), as is common in text copied from a web page!",
                "archive_command = tidemark archive-push|postgresql.conf:1: syntax error!",
                "work_mem = 1.5GB|postgresql.conf:1: syntax error!",
                "work_mem =|postgresql.conf:1: syntax error!",
                "port=6\\rwork_mem=1MB|postgresql.conf:1: syntax error!",
                "port-1|postgresql.conf:1: syntax error!",
                "port = 6;|postgresql.conf:1: syntax error!",
                "include = none.conf|postgresql.conf:1: syntax error!",
                "log_line_prefix=%m|postgresql.conf:1: syntax error!",
                "include 'none.conf'|postgresql.conf:1: none.conf does not exist!",
                "include_dir 'none'|postgresql.conf:1: none does not exist!",
            })
    void fileThatPreventsTheServersStart_isReportedWithTheLine(String text, String expected) throws IOException {
        assertThat(found(text.replace("\\n", "\n").replace("\\r", "\r"), 17)).containsExactly(expected);
    }

    @Test
    void includedFiles_areReadAsTheServerReadsThem() throws IOException {
        Path more = Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(more.resolve("b.conf"), "include_if_exists 'none'\nstats_temp_directory = '/run/x'\r\n");
        Files.writeString(more.resolve("a.conf"), "include '../one more.conf'\n");
        Files.writeString(more.resolve(".hidden.conf"), "lock_memory = true\n");
        Files.writeString(more.resolve("c.conf"), "include_dir = '.'\n");
        Files.writeString(more.resolve("a.conf.bak"), "lock_memory = true\n");
        Files.writeString(directory.resolve("one more.conf"), "standby_mode = on\ninclude 'postgresql.conf'\n");

        assertThat(found("include_dir = 'conf.d'\n", 17))
                .containsExactly(
                        "one more.conf:2: postgresql.conf includes itself!",
                        "conf.d/c.conf:1: conf.d/c.conf includes itself!",
                        "one more.conf:1: no such setting: standby_mode!",
                        "conf.d/b.conf:2: no such setting: stats_temp_directory!");
    }
}
