package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WarningsTest {
    private final Warnings warnings = new Warnings(List.of("TM-ARC-004"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-11-22T18:02:11.000Z WARN  a request failed code=TM-STO-001",
                "2026-11-22T18:02:11.000Z ERROR LEAK: ByteBuf.release() was not called",
                "tidemark: warning: a request failed (TM-STO-001)",
                "WARN  the newest backup is too old [backup-old]",
                "tidemark: error: not stored why=refused\\u000aHINT: ask (TM-ARC-004)"
            })
    void unexpectedLine_failsTheScenario(String line) {
        warnings.read("backup", "all is well\n" + line + "\n");

        assertThatThrownBy(warnings::requireNone).hasMessageEndingWith("\nbackup: " + line);
    }

    @Test
    void expectedWarnings_andThoseOfPostgres_pass() {
        warnings.read("data.log", """
                tidemark: error: not stored (TM-ARC-004)
                2026-11-22 18:02:11.000 UTC [7] WARNING:  archiving write-ahead log file failed too many times
                2026-11-22T18:02:11.000Z INFO  file archived code=TM-ARC-001
                """);

        warnings.requireNone();
    }

    @Test
    void scenario_expectsWhatItsLinesAndTheirGroupsName() {
        String file = "# One: no\n@busy: slow\nOne: @busy | TM-ARC-004 | is: away\n";

        assertThat(ExpectedWarnings.scenario()).isEqualTo("WarningsTest");
        assertThat(ExpectedWarnings.of("One", file)).containsExactly("slow", "TM-ARC-004", "is: away");
        assertThat(ExpectedWarnings.of("Two", file)).isEmpty();
    }
}
