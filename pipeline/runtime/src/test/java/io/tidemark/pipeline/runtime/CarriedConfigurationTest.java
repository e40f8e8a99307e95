package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options with which a restored server's restore_command finds the same repositories and keys. */
final class CarriedConfigurationTest {
    @TempDir
    private Path here;

    @Test
    void file_isNamedByItsWholePath() throws IOException {
        write("tidemark.yaml");

        assertThat(words("tidemark.yaml", List.of(), Map.of()))
                .containsExactly("--config", here.resolve("tidemark.yaml").toString());
    }

    @Test
    void fileNamedByTheEnvironment_isNamedOnTheCommandLine() throws IOException {
        Path file = write("other.yaml");

        assertThat(words(null, List.of(), Map.of("TIDEMARK_CONFIG", file.toString())))
                .containsExactly("--config", file.toString());
    }

    @Test
    void optionsAndEnvironment_areCarriedWithPathsFromTheRoot() throws IOException {
        write("tidemark.yaml");

        assertThat(words(
                        "tidemark.yaml",
                        List.of("repository.second.directory=repo 2"),
                        Map.of("TIDEMARK_ARCHIVE_GET__PATIENCE", "1m")))
                .containsSubsequence("--set", "repository.second.directory=" + here.resolve("repo 2"))
                .containsSubsequence("--set", "archive-get.patience=1m");
    }

    private List<String> words(@Nullable String config, List<String> set, Map<String, String> environment) {
        EffectiveConfiguration effective = ConfigurationReader.read(config, set, environment, here);
        return CarriedConfiguration.words(config == null ? null : here.resolve(config), effective);
    }

    private Path write(String name) throws IOException {
        Path file = here.resolve(name);
        Files.writeString(file, """
                cluster:
                  prod: { data-directory: /var/lib/postgresql/17/main }
                repository:
                  local: { directory: /var/lib/tidemark }
                """);
        return file;
    }
}
