package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class BugReportTest {
    @Test
    void report_beginsWithTheVersionAndTheCommit() throws IOException {
        String told = BugReport.of(new IllegalStateException("a test"), new String[] {"info"})
                .tell();

        Path file = Path.of(told.substring(told.indexOf("with the file ") + "with the file ".length()));
        try {
            assertThat(Files.readAllLines(file).get(0))
                    .isEqualTo(VersionText.line())
                    .contains(" (commit ");
        } finally {
            Files.delete(file);
        }
    }
}
