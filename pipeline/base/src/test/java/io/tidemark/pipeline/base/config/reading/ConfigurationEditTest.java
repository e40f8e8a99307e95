package io.tidemark.pipeline.base.config.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigurationEditTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "# mine 🐘\ncluster:\n    main:\n        data-directory: /old # here\n\n# next\nbackup: { format: 2 }",
                "# mine\r\ncluster:\r\n  main:\r\n    data-directory: \"/old\"\r\n",
                "cluster: { main: { data-directory: /old } } # mine\n",
                "---\n{\"cluster\": {\"main\": {}}}\n# mine\n",
                "cluster:\n  main:\t# mine\n",
                "# mine\ncluster:\n  main:\n    connection: >-\n      host=/tmp\n      port=5\nbackup:\n  format: 2\n...\n"
            })
    void anyLayout_getsTheSettings_andKeepsItsComments(String text) {
        EffectiveConfiguration.Text edited = ConfigurationEdit.with(
                new EffectiveConfiguration.Text("t.yaml", text),
                new TreeMap<>(Map.of(
                        "cluster.main.data-directory",
                        "/new",
                        "cluster.b.data-directory",
                        "/it's, #b",
                        "cluster.b.retention.window",
                        "3d",
                        "default-cluster",
                        "main")));

        Configuration read = ConfigurationReader.readAgain(edited, List.of(), Map.of(), Path.of("/"))
                .configuration();
        assertThat(read.cluster(null).dataDirectory()).isEqualTo(Path.of("/new"));
        assertThat(read.cluster("b").dataDirectory()).isEqualTo(Path.of("/it's, #b"));
        assertThat(edited.content()).contains("# mine");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys:\n  memory: /m # mine\n",
                "keys: { memory: /m } # mine\n",
                "keys: { tde: { kmip: { ciphers: [ TLS_AES_256_GCM_SHA384 ] } } } # mine\n",
                "keys:\n  tde:\n    kmip:\n      ciphers:\n        - TLS_AES_256_GCM_SHA384 # mine\n  memory: /m\n"
            })
    void list_isMadeOrChanged(String text) {
        EffectiveConfiguration.Text edited = ConfigurationEdit.with(
                new EffectiveConfiguration.Text("t.yaml", text),
                new TreeMap<>(Map.of(
                        "keys.tde.kmip.ciphers.0",
                        "TLS_RSA_WITH_AES_128_CBC_SHA256",
                        "keys.tde.kmip.ciphers.1",
                        "TLS_AES_128_GCM_SHA256")));

        assertThat(ConfigurationReader.readAgain(edited, List.of(), Map.of(), Path.of("/"))
                        .configuration()
                        .keys()
                        .tdeCiphers())
                .containsExactly("TLS_RSA_WITH_AES_128_CBC_SHA256", "TLS_AES_128_GCM_SHA256");
        assertThat(edited.content()).contains("# mine");
    }

    @Test
    void defaultCluster_thatIsNotConfigured_isAFault() {
        EffectiveConfiguration.Text file =
                new EffectiveConfiguration.Text("t.yaml", "default-cluster: b\ncluster: { a: {} }");

        assertThatThrownBy(() -> ConfigurationReader.readAgain(file, List.of(), Map.of(), Path.of("/")))
                .hasMessageContaining("there is no cluster.b");
    }
}
