package io.tidemark.it.child;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessSearchTest {
    @Test
    void processThatIsJustStartingAnotherProgram_isKilled(@TempDir Path directory) throws Exception {
        String script = Files.writeString(directory.resolve("again"), "exec sh \"$0\"\n")
                .toString();
        for (int round = 0; round < 100; round++) {
            Process process = new ProcessBuilder("sh", script).start();
            try {
                assertThat(new ProcessSearch(List.of(script)).kill())
                        .as("round %d", round)
                        .isOne();
                assertThat(process.waitFor()).isEqualTo(137);
            } finally {
                process.destroyForcibly();
            }
        }
    }
}
