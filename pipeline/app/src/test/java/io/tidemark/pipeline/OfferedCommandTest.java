package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class OfferedCommandTest {
    @Test
    void dryRunThatFindsAMissingPack_offersTheSameDryRun_withAnotherBackup(@TempDir Path directory) throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory).at("keys");
        cluster.bringKeyRing();
        cluster.backup();
        cluster.later(Duration.ofMinutes(1));
        cluster.must("backup", "--full", "--from-directory", cluster.data.toString());
        Path pack;
        try (Stream<Path> files = Files.walk(directory)) {
            pack = files.filter(
                            file -> Files.isRegularFile(file) && file.toString().contains("/pack/"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
        Files.delete(pack);
        String typed = "restore --in-place --dry-run --repository local";

        String said = cluster.run((typed + " --backup "
                                + pack.getParent().getParent().getParent().getFileName())
                        .split(" ", -1))
                .said();

        assertThat(said).contains(": tidemark " + typed).containsOnlyOnce("--backup");
        RecordedCluster.Ended again =
                cluster.runOnNewHost(said.substring(said.indexOf(typed)).strip().split(" ", -1));
        assertThat(again.code()).as(again.said()).isZero();
        assertThat(directory).isDirectoryNotContaining("glob:**.old-*");
    }
}
