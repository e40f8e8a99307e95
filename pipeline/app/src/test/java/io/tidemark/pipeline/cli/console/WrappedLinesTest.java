package io.tidemark.pipeline.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WrappedLinesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "`tidemark wal find --dropped`",
                "tidemark restore --to /srv/copy --time '2026-11-27 02:59:00, or so' --action pause",
                "sudo -u postgres /opt/tidemark/bin/tidemark keys rotate",
                "pg_ctlcluster 17 main start",
                "GRANT EXECUTE ON FUNCTION pg_backup_start(text, boolean), pg_backup_stop(boolean) TO tidemark;",
                "--lsn 0/4012A30 --exclusive",
                "archive_timeout = 60",
                "/opt/tide mark/lib",
                "'/srv/my old data'",
                "2026-11-27 02:58:41Z"
            })
    void whatSomebodyCopies_staysInOneLine_whereverItBegins(String copied) {
        for (int words = 0; words < 40; words++) {
            String line = "HINT: the server's " + "so ".repeat(words) + copied + "; then the server's log"
                    + " says more".repeat(12);

            String wrapped = WrappedLines.of(line);

            assertThat(wrapped).contains(copied).isEqualToNormalizingWhitespace(line);
            assertThat(wrapped.lines())
                    .allMatch(one -> one.length() <= 100 || one.strip().equals(copied + ";"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'tidemark: '|2",
                "'HINT: '|6",
                "'         HINT: '|15",
                "'note        '|12",
                "'  left out      '|16",
                "'    recovery  '|14",
                "'WARN     round trip       '|26",
                "'\033[33mWARN   \033[0m  archive_command  '|26",
                "'WARN  '|6"
            })
    void restOfALine_beginsUnderItsText(String label, int indent) {
        List<String> lines =
                WrappedLines.of(label + "word ".repeat(25).strip()).lines().toList();

        assertThat(lines).hasSize(2);
        assertThat(lines.get(1)).startsWith(" ".repeat(indent) + "word");
    }

    @Test
    void veryLongWord_staysAsItIs() {
        String line = "HINT: /" + "x".repeat(100_000);

        assertThat(WrappedLines.of(line)).isEqualTo(line);
    }
}
