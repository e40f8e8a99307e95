package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Release 1.4.0 left a commit of more than 1 MiB out of the segment's metadata, and out of the index. The expected position, time and ID
 * are those that pg_waldump has printed. See {@code src/test/resources/released/README.md}.
 */
final class ReleasedLongCommitTest {
    private static final String TIME = "2027-01-05T16:43:19.808366Z";
    private static final String LSN = "0/1000028";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "restore --to restored --dry-run --time 2027-01-05T16:43:20Z, " + LSN,
        "restore --to restored --dry-run --xid 733, \"value\":\"733\"",
        "wal find --dropped orders, " + TIME,
        "wal find --time 2027-01-05T16:43:20Z, " + TIME,
        "wal find --xid 733, " + TIME,
        "timeline, \"lastCommit\":\"" + TIME,
    })
    void commands_knowTheCommit_withTheIndexAndWithoutIt(String command, String expected) throws IOException {
        for (String index : new String[] {"kept", "removed"}) {
            Path place = directory.resolve(index);
            ReleasedRepository released = new ReleasedRepository(place, "65ff78c");
            if (index.equals("removed")) {
                ScratchDirectory.delete(place.resolve("main/shop/index/log"));
            }

            assertThat(released.run(0, command + " --json").out()).contains(expected);
            assertThat(released.run(0, command + " --json").out())
                    .as("with what the first run has put into the index")
                    .contains(expected);
        }
    }
}
