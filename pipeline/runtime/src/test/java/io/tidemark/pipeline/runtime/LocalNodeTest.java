package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalNodeTest {
    @Test
    void newNode_hasItsNameBeforeItsDataDirectoryExists(@TempDir Path directory) throws IOException {
        Path disk = Files.createDirectory(directory.resolve("disk"));
        Path data = Files.createSymbolicLink(directory.resolve("link"), disk).resolve("17/main");
        ClusterSettings cluster = new ClusterSettings("prod", data, null, null, null, TdeSettings.STANDARD);

        String before = LocalNode.of(cluster, data);
        Files.createDirectories(disk.resolve("17/main"));

        assertThat(LocalNode.of(cluster, data)).isEqualTo(before);
    }
}
