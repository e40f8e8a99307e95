package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

final class PatroniSettingsTest {
    @Test
    void linesAreYaml_andEachCommandHasTheOptionsOfArchiving() {
        List<String> lines = PatroniSettings.lines(
                "/usr/bin/tidemark archive-push --config '/etc/a: 5%%.yaml' %p",
                "on", Path.of("/opt/tidemark-waldump"));

        assertThat(new Load(LoadSettings.builder().build())
                        .loadFromString(String.join("\n", lines))
                        .toString())
                .contains(
                        "slots={on={type=physical}}",
                        "restore_command=/usr/bin/tidemark archive-get --standby --config '/etc/a: 5%%.yaml' %f \"%p\"}",
                        "pre_promote=/usr/bin/tidemark promote --standby --prepare-only --config '/etc/a: 5%.yaml'",
                        "command=/usr/bin/tidemark patroni replica --config '/etc/a: 5%.yaml', keep_data=true",
                        "create_replica_methods=[tidemark], use_pg_rewind=false,",
                        "pg_waldump=/opt/tidemark-waldump");
    }

    @Test
    void waldumpOfAPackage_isBelowTheLinkToTheCurrentVersion(@TempDir Path usr) throws IOException {
        Path launcher = Files.createSymbolicLink(
                Files.createDirectory(usr.resolve("bin")).resolve("tidemark"),
                Path.of("../lib/tidemark/current/bin/tidemark"));

        assertThat(PatroniSettings.waldump(launcher))
                .isEqualTo(usr.resolve("lib/tidemark/current/bin/tidemark-waldump"));
    }
}
