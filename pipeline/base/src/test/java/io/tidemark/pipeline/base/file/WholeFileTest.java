package io.tidemark.pipeline.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WholeFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"SMALL, 1048576", "SETTINGS, 16777216", "KEYS, 67108864", "LIST, 268435456"})
    void fileThatNoArrayCouldHold_isRefusedWithItsSizeAndTheLimit(WholeFile kind, String limit) throws IOException {
        Path file = directory.resolve("huge");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }

        assertThatThrownBy(() -> kind.bytes(file))
                .isInstanceOf(WholeFile.TooLong.class)
                .hasMessageContainingAll("huge", "3221225472", limit);
    }

    @Test
    void fileAtTheLimit_isRead() throws IOException {
        assertThat(WholeFile.SMALL.bytes(Files.write(directory.resolve("full"), new byte[1 << 20])))
                .hasSize(1 << 20);
    }

    @Test
    void fileThatTellsNoSize_isReadUpToTheLimit() throws IOException {
        assertThat(WholeFile.SMALL.text(Path.of("/proc/self/status"))).contains("Uid:");
        assertThatThrownBy(() -> WholeFile.SMALL.bytes(Path.of("/dev/zero"))).isInstanceOf(WholeFile.TooLong.class);
    }

    @Test
    void endOf_aLog_isItsLastBytes() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), "first last");

        assertThat(WholeFile.endOf(log, 4)).isEqualTo("last");
        assertThat(WholeFile.endOf(log, 40)).isEqualTo("first last");
    }
}
