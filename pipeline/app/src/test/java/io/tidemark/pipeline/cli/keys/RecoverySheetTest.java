package io.tidemark.pipeline.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoverySheetTest {
    @TempDir
    Path directory;

    /** A repository in these clouds needs exactly one setting for its credentials. */
    @Test
    void restoreCommand_forAzureOrGoogleCloud_saysHowToLogIn() {
        assertThat(settingsFor(
                        "azure.account=shop", "azure.container=backups", "azure.key=file:/etc/tidemark/azure.key"))
                .containsOnly(
                        "repository.far.azure.account=shop",
                        "repository.far.azure.container=backups",
                        "repository.far.azure.key=file:/PATH/credentials");
        assertThat(settingsFor("gcs.bucket=backups", "gcs.identity=metadata"))
                .containsOnly("repository.far.gcs.bucket=backups", "repository.far.gcs.identity=metadata");
    }

    private List<String> settingsFor(String... settings) {
        List<String> set =
                Stream.of(settings).map(setting -> "repository.far." + setting).toList();
        return RecoverySheet.settingsOf("far", ConfigurationReader.read("/dev/null", set, Map.of(), directory));
    }
}
