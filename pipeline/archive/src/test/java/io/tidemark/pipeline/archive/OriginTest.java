package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * pg_tde's own tools take a working directory without pg_tde/ for a server without keys, and pass encrypted WAL on unchanged.
 * Tidemark must not.
 */
final class OriginTest {
    @TempDir
    private Path scratch;

    @Test
    void workingDirectoryThatIsNoDataDirectory_isNeverAServerWithoutKeys() throws IOException {
        Path elsewhere = Files.createDirectories(scratch.resolve("elsewhere/pg_wal"));
        try (ArchiveBench bench = new ArchiveBench(scratch.resolve("data"))) {
            assertThat(Origin.find(bench.data, elsewhere).directory()).isEqualTo(bench.data);
            assertThatThrownBy(() -> Origin.find(null, elsewhere))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("no data directory");
        }
    }

    @Test
    void workingDirectoryThatIsADataDirectory_isPreferredToTheConfiguredOne() throws IOException {
        try (ArchiveBench bench = new ArchiveBench(scratch.resolve("data"));
                ArchiveBench other = new ArchiveBench(scratch.resolve("other"))) {
            assertThat(Origin.find(other.data, bench.data).directory()).isEqualTo(bench.data);
        }
    }
}
