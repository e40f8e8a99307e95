package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierRepositoryTest {
    private static final String THREE_PLACES = """
            cluster:
              prod: {}
            repository:
              local: { directory: /var/lib/tidemark }
              bucket: { s3: { bucket: backups, region: eu-west-3 } }
              paris: { azure: { account: pgbackups, container: tidemark, key: "file:/etc/tidemark/azure.key" } }
            keys:
              provider:
                box: { file: /etc/tidemark/box.key }
            """;

    @TempDir
    Path directory;

    @Test
    void buckets_withoutAChoice_leaveOutOtherPlaces() throws IOException {
        assertThat(buckets()).containsExactly("bucket");
        assertThat(buckets("bucket")).containsExactly("bucket");
    }

    @Test
    void buckets_withAnotherPlaceChosen_nameThatRepository() {
        assertThatThrownBy(() -> buckets("bucket", "local"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("\"local\" is a directory");
        assertThatThrownBy(() -> buckets("paris"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("\"paris\" is in Azure");
    }

    private List<String> buckets(String... chosen) throws IOException {
        Path file = Files.writeString(directory.resolve("tidemark.yaml"), THREE_PLACES);
        return EarlierRepository.buckets(
                ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory)
                        .configuration(),
                List.of(chosen));
    }
}
