package io.tidemark.pipeline.setup.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** People run the command of a hint as it is, and as root. */
final class WritablePlaceTest {
    @TempDir
    Path shared;

    @Test
    void hint_neverChangesADirectoryThatOthersMayUse() {
        assertThat(WritablePlace.hint(shared, "postgres"))
                .endsWith("sudo install -d -m 0700 -o postgres " + shared.resolve("tidemark"));
    }

    @Test
    void hint_makesADirectoryThatIsMissing() {
        Path missing = shared.resolve("my backups");

        assertThat(WritablePlace.hint(missing, "postgres"))
                .isEqualTo("sudo install -d -m 0700 -o postgres '" + missing + "'");
    }

    @Test
    void hint_givesTidemarksOwnDirectoryToTheUser() throws IOException {
        Path own = Files.createDirectory(shared.resolve("tidemark"));

        assertThat(WritablePlace.hint(own, "postgres")).isEqualTo("sudo chown postgres " + own);
    }

    @Test
    void hint_namesAFileThatIsInTheWay() throws IOException {
        Path file = Files.createFile(shared.resolve("tidemark"));

        assertThat(WritablePlace.hint(file.resolve("keys"), "postgres"))
                .isEqualTo(file + " is not a directory: name another place");
    }
}
