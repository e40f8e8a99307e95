package io.tidemark.pipeline.rescue.scratch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The principal key of a scratch server stays in memory, and goes with the scratch directory. */
final class ThrowAwayKeyTest {
    @TempDir
    private Path directory;

    @Test
    void keyRing_isPrivateAndInMemory_andIsRemovedWithTheCopy() throws IOException {
        Path ring;
        try (ScratchPlace place = ScratchPlace.create(directory, Instant.EPOCH, remark -> {})) {
            ring = requireNonNull(place.throwAwayKey(new SecureRandom()).ring());

            assertThat(Files.getFileStore(ring).type()).isEqualTo("tmpfs");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(ring)))
                    .isEqualTo("rw-------");
            assertThat(place.filesElsewhere()).containsExactly(ring);
        }
        assertThat(ring).doesNotExist();
    }

    @Test
    void placeThatIsNotInMemory_getsNoKey() {
        assertThatThrownBy(() ->
                        ThrowAwayKey.create(directory.resolve("link"), List.of(Path.of("/proc")), new SecureRandom()))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("must stay in memory");
        assertThat(directory).isEmptyDirectory();
    }
}
