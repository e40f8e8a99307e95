package io.tidemark.pipeline.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** People copy commands from hints. The names in these commands must reach the program unchanged. */
final class ShellWordTest {
    @TempDir
    Path directory;

    private static String printed(String command) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", command).start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void wordInACommand_reachesTheProgramUnchanged() throws IOException {
        for (String word : List.of("/etc/box.key", "/my keys/box.key", "it's", "$HOME `id` \"x\" ~ * \\ ;", "-é ü")) {
            assertThat(printed("printf %s " + ShellWord.of(word))).isEqualTo(word);
        }
        assertThat(ShellWord.of("/etc/box.key")).isEqualTo("/etc/box.key");
    }

    @Test
    void commandOfAHint_worksForAFileWithABlankAndAQuote() throws IOException {
        Path file = Files.writeString(directory.resolve("bob's tidemark.yaml"), "{}");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        UsageError refused = org.assertj.core.api.Assertions.catchThrowableOfType(
                UsageError.class, () -> ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory));

        printed(refused.hint().orElseThrow());

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r--r--");
    }
}
