package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RestoreCommandLineOptionsTest {
    private static final List<String> CONFIGURATION = List.of("--config", "/etc/tidemark.yaml");

    @Test
    void configuration_isFollowedByTheCluster() {
        assertThat(RestoreCommandLine.options(CONFIGURATION, "prod", null))
                .containsExactly("--config", "/etc/tidemark.yaml", "--cluster", "prod");
    }

    @Test
    void rootThatWasAccepted_isPinned() {
        assertThat(RestoreCommandLine.options(CONFIGURATION, "prod", "00112233445566778899aabbccddeeff"))
                .containsExactly(
                        "--config",
                        "/etc/tidemark.yaml",
                        "--set",
                        "cluster.prod.root=00112233445566778899aabbccddeeff",
                        "--cluster",
                        "prod");
    }
}
