package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repository with an extra backup and a journal. See {@code src/test/resources/released/README.md}. */
final class ReleasedExtraTest {
    private static final String EXTRA = "20270108T161042Z-760e6b";

    private final ReleasedRepository released;

    ReleasedExtraTest(@TempDir Path directory) throws IOException {
        released = new ReleasedRepository(directory, "65ff78c-extra");
    }

    @Test
    void extraBackup_isTheOneThatARestoreTakes() {
        assertThat(released.run(0, "restore --to restored").out()).contains(EXTRA, "370 files");
    }

    @Test
    void reportOfOneDay_hasTheEntryOfTheJournal_andNoExtraBackup() {
        assertThat(released.run(0, "timeline --from 2027-01-08 --to 2027-01-08").out())
                .contains("Verifications: 1", "Backups: none")
                .doesNotContain("corrupt");
    }
}
