package io.tidemark.pipeline.rescue.scratch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchPlaceTest {
    private static final Instant NOW = Instant.parse("2026-12-24T02:30:00Z");

    @TempDir
    Path directory;

    /** The kernel is asked, because Java does not notice that it has lost a lock. */
    private static boolean isLocked(ScratchPlace place) throws IOException {
        String inode = ":" + Files.getAttribute(place.root().resolve("lock"), "unix:ino") + " ";
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .anyMatch(line -> line.contains(" " + ProcessHandle.current().pid() + " ") && line.contains(inode));
    }

    /** An undo has two places. A rehearsal would remove the first one as a left-over if it had no lock. */
    @Test
    void secondPlaceOfAProcess_leavesTheFirstOneLocked() throws IOException {
        List<String> remarks = new ArrayList<>();

        try (ScratchPlace first = ScratchPlace.create(directory, NOW, remarks::add);
                ScratchPlace second = ScratchPlace.create(directory, NOW, remarks::add)) {
            assertThat(isLocked(second)).as("the second lock").isTrue();
            assertThat(isLocked(first)).as("the first lock").isTrue();
        }

        assertThat(remarks).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }
}
