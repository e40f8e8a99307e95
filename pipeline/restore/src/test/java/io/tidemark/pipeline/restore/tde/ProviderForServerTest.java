package io.tidemark.pipeline.restore.tde;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.crypto.tde.keys.ProviderFile.VaultOptions;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tidemark's key providers are translated into the options of pg_tde. */
final class ProviderForServerTest {
    private static final KmipServerSettings.Waits WAITS =
            new KmipServerSettings.Waits(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofSeconds(30));
    private static final KmipServerSettings KMIP = new KmipServerSettings(
            "kms",
            List.of(new KmipHost("kms.example.com", 5696)),
            Path.of("/etc/c.pem"),
            null,
            null,
            Path.of("/etc/ca.pem"),
            null,
            List.of(),
            WAITS);

    private static Options options(KeyProviderSettings provider, String key) {
        return ProviderForServer.options(provider, key, Set.of());
    }

    @Test
    void kmip_withItsKeyInTheCertificatesFile_namesThatTwice() {
        assertThat(options(KMIP, "clone"))
                .isEqualTo(new KmipOptions("kms.example.com", 5696, "/etc/c.pem", "/etc/c.pem", "/etc/ca.pem"));
    }

    @Test
    void kmip_ofSeveralHosts_isRefusedByName() {
        KmipServerSettings two = KMIP.withHosts(List.of(new KmipHost("a", 5696), new KmipHost("b", 5696)));

        assertThatThrownBy(() -> options(two, "clone"))
                .isInstanceOf(UsageError.class)
                .hasMessage("key provider \"kms\" cannot be one of pg_tde's: it has 2 hosts");
    }

    @Test
    void kmip_withANameThatPgTdeCuts_isRefused() {
        assertThat(options(KMIP, "k".repeat(250))).isInstanceOf(KmipOptions.class);
        assertThatThrownBy(() -> options(KMIP, "k".repeat(251)))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("longer than 250 bytes");
    }

    @Test
    void vault_withAndWithoutWhatIsOptional() {
        VaultSettings vault = new VaultSettings(
                "vault",
                URI.create("https://v:8200"),
                "secret",
                Path.of("/etc/token"),
                "team",
                Path.of("/etc/ca.pem"),
                null,
                List.of());

        assertThat(options(vault, "clone"))
                .isEqualTo(new VaultOptions("https://v:8200", "secret", "/etc/token", "/etc/ca.pem", "team"));
        assertThat(options(
                                new VaultSettings(
                                        "vault",
                                        vault.address(),
                                        "secret",
                                        vault.tokenFile(),
                                        null,
                                        null,
                                        null,
                                        List.of()),
                                "clone")
                        .fields())
                .doesNotContainKeys("caPath", "namespace");
    }

    @Test
    void keyRing_thatIsNotThere_isNamed() {
        assertThatThrownBy(() -> options(new FromFile("ring", Path.of("/nowhere/ring")), "clone"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("/nowhere/ring");
    }
}
