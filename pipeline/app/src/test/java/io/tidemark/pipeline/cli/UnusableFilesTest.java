package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands that get a missing file, a directory, or a file without the expected content must explain the problem. They must not
 * report a bug or show names of Java classes.
 */
final class UnusableFilesTest {
    @TempDir
    Path directory;

    private TestCommands bench;

    @BeforeEach
    void open() throws IOException {
        Files.writeString(directory.resolve("file"), "x");
        Files.createDirectories(directory.resolve("full/000000010000000000000001"));
        Files.createSymbolicLink(directory.resolve("circle"), directory.resolve("circle"));
        bench = new TestCommands(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config show --config DIR/full",
                "config show --config DIR/circle",
                "config show --config DIR/file/below",
                "keys recovery-key --out DIR/nowhere/recovery.key",
                "keys recovery-key --out DIR/file/recovery.key",
                "man-pages DIR/file",
                "man-pages DIR/file/below",
                "man-pages DIR/circle",
                "wal inspect DIR/nowhere/000000010000000000000001",
                "wal inspect DIR/full/000000010000000000000001",
                "tde keys DIR/file",
                "tde keys DIR/circle",
                "tde checksums DIR/file",
                "tde checksums DIR/nowhere",
                "tde checksums DIR/circle",
                "tde decrypt-wal --pg-tde DIR/nowhere DIR/full/000000010000000000000001",
                "kmip decode DIR/full",
            })
    void fileThatCannotBeUsed_isReportedInPlainWords(String command) {
        Ended ended = bench.run(command.replace("DIR", directory.toString()).split(" "));

        assertThat(ended.code()).as(ended.err()).isNotIn(ExitCode.DONE, ExitCode.BUG);
        assertThat(ended.err()).startsWith("tidemark: ").doesNotContain("Exception", "java.", ": null");
    }
}
