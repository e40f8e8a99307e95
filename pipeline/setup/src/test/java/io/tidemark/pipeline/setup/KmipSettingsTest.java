package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The settings for KMIP servers that {@code setup} writes. */
final class KmipSettingsTest {
    private static final String SUITE = "TLS_RSA_WITH_AES_128_CBC_SHA256";
    private static final Path ROOT = Path.of("/");

    private static EffectiveConfiguration installed(String... given) {
        return read(new NewInstallation(
                        Path.of("/etc/tidemark/tidemark.yaml"),
                        "main",
                        new LocalServer(Path.of("/srv/pg"), "host=/tmp"),
                        RepositoryAddress.parse("/backup", ROOT),
                        List.of(given),
                        Map.of())
                .text());
    }

    private static EffectiveConfiguration read(EffectiveConfiguration.Text text) {
        return ConfigurationReader.readAgain(text, List.of(), Map.of(), ROOT);
    }

    @Test
    void firstRun_takesCipherSuites_butNoOtherRepositoryKey() {
        assertThat(installed("keys.tde.kmip.ciphers.0=" + SUITE)
                        .configuration()
                        .keys()
                        .tdeCiphers())
                .containsExactly(SUITE);
        assertThatThrownBy(() -> installed("keys.provider.box.kmip.hosts.0=kms"))
                .isInstanceOf(UsageError.class);
    }

    @Test
    void laterRun_addsCipherSuitesToAProvider_andNothingElse() {
        EffectiveConfiguration before = installed(
                "keys.provider.kms.kmip.hosts.0=kms",
                "keys.provider.kms.kmip.certificate=/etc/client.pem",
                "keys.provider.kms.kmip.trust=/etc/ca.crt",
                "cluster.main.tde.providers.kms=kms");

        ChangedConfiguration changed = ChangedConfiguration.withCiphers(
                before,
                "main",
                List.of("keys.provider.kms.kmip.ciphers.0=" + SUITE, "cluster.main.retention.window=1d"));

        assertThat(changed.changes()).hasSize(1);
        assertThat(((KmipServerSettings) read(changed.text())
                                .configuration()
                                .keys()
                                .providers()
                                .get("kms"))
                        .ciphers())
                .containsExactly(SUITE);
    }
}
