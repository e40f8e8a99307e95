package io.tidemark.pipeline.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryDirectoryTest {
    private static final Path UNUSABLE = Path.of("/proc/none");

    @TempDir
    Path directory;

    @Test
    void usualDirectory_isUsedIfItCanBeWritten() {
        assertThat(TemporaryDirectory.firstWritable(directory, List.of(Path.of("/"))))
                .isEqualTo(directory);
    }

    @Test
    void usualDirectory_thatCannotBeWritten_isReplacedByAnother() {
        assertThat(TemporaryDirectory.firstWritable(UNUSABLE, List.of(Path.of("/nowhere"), directory)))
                .isEqualTo(directory);
    }

    @Test
    void ifNoDirectoryCanBeWritten_theUsualOneIsReturned() {
        assertThat(TemporaryDirectory.firstWritable(UNUSABLE, List.of(Path.of("/nowhere"))))
                .isEqualTo(UNUSABLE);
    }
}
