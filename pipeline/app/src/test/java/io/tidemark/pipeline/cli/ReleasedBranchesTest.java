package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 1.4.0 has archived a break and conflicting WAL, and its metadata has no seams. See {@code src/test/resources/released/README.md}. */
final class ReleasedBranchesTest {

    private static final String BEFORE_THE_RESET = "20270105T172336Z-b1e37a";
    private static final String BREAK = "does not continue the segment before it";

    private final ReleasedRepository released;

    ReleasedBranchesTest(@TempDir Path directory) throws IOException {
        released = new ReleasedRepository(directory, "65ff78c-branches");
    }

    @Test
    void resetInOldWal_isAGap_butTheCleanShutdownIsNone() {
        assertThat(released.run(0, "wal gaps").out()).contains("in 1 place", "000000010000000000000009, " + BREAK);
        assertThat(released.run(4, "restore --to restored --dry-run --backup " + BEFORE_THE_RESET)
                        .err())
                .contains(BREAK);
    }

    @Test
    void storedDecision_isFollowed_andADamagedOneDecidesNothing() throws IOException {
        assertThat(released.run(0, "restore --to restored --dry-run --json").out())
                .contains("\"through\":\"00000001000000000000000B\"");

        Files.write(released.object("main", "/branch\\.00000001$"), new byte[200]);

        assertThat(released.run(8, "restore --to restored --dry-run").err()).contains("written more than once");
        released.run(0, "timeline --keep-branch 00000001000000000000000B.d660d3e0");
        released.run(0, "restore --to restored --dry-run");
    }

    @Test
    void decision_isCopied_soThatTheSecondRepositoryNeedsNoQuestionEither() {
        released.run(0, "restore --to restored --dry-run --repository second" + released.addSecond());
    }
}
