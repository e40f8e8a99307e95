package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.crypto.tde.keys.ProviderFile.VaultOptions;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Turns the settings of pg_tde's key providers into our own providers, or into what the user wants to use instead. */
final class TdeProvidersTest {
    private static final Provider RING = new Provider(-1, "ring", new FileOptions("keys/ring.per"));
    private static final Provider OTHER_RING = new Provider(-2, "second", new FileOptions("none.per"));
    private static final Provider KMS =
            new Provider(-3, "kms", new KmipOptions("kms.example.com", 5696, "c.pem", "/etc/k.pem", "ca.pem"));
    private static final Provider VAULT = new Provider(
            4, "vault", new VaultOptions("https://vault.example.com:8200/", "/secret/tde/", "token", "ca.pem", "ns1"));

    @TempDir
    Path directory;

    private final Scheduler files = Schedulers.immediate();

    @BeforeEach
    void makeRings() throws IOException {
        ring("data/keys/ring.per", 1);
        ring("all.per", 2);
        ring("one.per", 3);
        Path box = directory.resolve("box.key");
        Files.writeString(box, "04".repeat(32));
        Files.setPosixFilePermissions(box, PosixFilePermissions.fromString("rw-------"));
    }

    private void ring(String name, int fill) throws IOException {
        byte[] key = new byte[16];
        java.util.Arrays.fill(key, (byte) fill);
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        try (SecretBytes secret = SecretBytes.copyOf(key)) {
            Files.write(file, KeyRing.record("server", secret));
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private TdeProviders providers(StandIns standIns, @Nullable Path dataDirectory) {
        KeyServers servers = new KeyServers(
                () -> {
                    throw new AssertionError("nobody is connected to");
                },
                files,
                new SecureRandom(),
                Map.of(),
                EventLog::silent,
                Clock.systemUTC(),
                () -> null);
        ConfiguredKeys keys = new ConfiguredKeys(
                ConfigurationReader.read(
                                null,
                                List.of("keys.provider.box.file=" + directory.resolve("box.key")),
                                Map.of(),
                                directory)
                        .configuration()
                        .keys(),
                Map.of(),
                new SecureRandom(),
                files,
                servers);
        return new TdeProviders(standIns, keys, servers, dataDirectory, files);
    }

    private static int keyAt(KeyProvider provider) {
        try (FetchedKey key = provider.fetch(KeyReference.named("server")).block()) {
            return key.bytes().copy(io.tidemark.crypto.KeyAccess.insecure())[0];
        }
    }

    /** The ring can be named by pg_tde's own settings, by an option, or by one of our providers. */
    @Test
    void ringOfAServerMadeWithInitdbG_isReadHoweverItIsNamed() throws IOException {
        Path data = directory.resolve("data");
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        for (String ring : List.of("data/keys/ring.per", "all.per", "box.key")) {
            Files.setPosixFilePermissions(directory.resolve(ring), PosixFilePermissions.fromString("rw-r-----"));
        }

        assertThat(keyAt(providers(StandIns.of(Map.of()), data).of(RING))).isEqualTo(1);
        assertThat(keyAt(providers(new StandIns(directory.resolve("all.per"), Map.of(), Map.of()), data)
                        .of(RING)))
                .isEqualTo(2);
        assertThat(keyAt(providers(StandIns.of(Map.of("ring", "box")), data).of(RING)))
                .isEqualTo(4);
    }

    @Test
    void relativePath_beginsAtTheDataDirectory_andFailsWithoutOne() {
        StandIns none = StandIns.of(Map.of());

        assertThat(keyAt(providers(none, directory.resolve("data")).of(RING))).isEqualTo(1);
        assertThatThrownBy(() -> providers(none, null).of(RING))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("\"ring\" cannot be used from here")
                .hasMessageContaining("'keys/ring.per' starts at a data directory that is not here");
    }

    @Test
    void keyring_replacesEveryFileProvider_andWithANameAProviderOfAnyKind() {
        StandIns standIns = new StandIns(
                directory.resolve("all.per"), Map.of("kms", directory.resolve("one.per")), Map.of("vault", "box"));
        TdeProviders providers = providers(standIns, null);

        assertThat(keyAt(providers.of(RING))).isEqualTo(2);
        assertThat(keyAt(providers.of(OTHER_RING))).isEqualTo(2);
        assertThat(keyAt(providers.of(KMS))).isEqualTo(3);
        assertThat(keyAt(providers.of(VAULT))).as("our own provider").isEqualTo(4);
    }

    @Test
    void providerOfOurs_thatIsNotConfigured_isAFaultOfUsage() {
        assertThatThrownBy(() ->
                        providers(StandIns.of(Map.of("ring", "safe")), null).of(RING))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("keys.provider.safe");
    }

    @Test
    void kmipOptions_becomeSettings() {
        Path data = directory.resolve("data");

        KmipServerSettings settings = providers(StandIns.of(Map.of()), data).kmip(KMS, (KmipOptions) KMS.options());

        assertThat(settings.name()).isEqualTo("kms");
        assertThat(settings.hosts()).singleElement().hasToString("kms.example.com:5696");
        assertThat(settings.certificate()).isEqualTo(data.resolve("c.pem"));
        assertThat(settings.key()).isEqualTo(Path.of("/etc/k.pem"));
        assertThat(settings.trust()).isEqualTo(data.resolve("ca.pem"));
    }

    @Test
    void vaultOptions_becomeSettings_withoutUnnecessarySlashes() {
        Path data = directory.resolve("data");
        VaultOptions bare = new VaultOptions("http://127.0.0.1:8200", "tde", "/run/token", null, null);

        VaultSettings settings = providers(StandIns.of(Map.of()), data).vault(VAULT, (VaultOptions) VAULT.options());
        VaultSettings least = providers(StandIns.of(Map.of()), null).vault(VAULT, bare);

        assertThat(settings)
                .isEqualTo(new VaultSettings(
                        "vault",
                        URI.create("https://vault.example.com:8200"),
                        "secret/tde",
                        data.resolve("token"),
                        "ns1",
                        data.resolve("ca.pem"),
                        data,
                        List.of()));
        assertThat(settings.dataDirectory()).as("its files may be the server's").isEqualTo(data);
        assertThat(least.trust()).isNull();
    }

    @Test
    void invalidOptions_areReportedWithTheProvidersName() {
        TdeProviders providers = providers(StandIns.of(Map.of()), directory);
        Provider noHost = new Provider(-5, "odd", new KmipOptions("a b", 5696, "c", "k", "t"));
        Provider noAddress = new Provider(-6, "odd", new VaultOptions("not an address", "m", "t", null, null));

        for (Provider odd : List.of(noHost, noAddress)) {
            assertThatThrownBy(() -> providers.of(odd))
                    .isInstanceOf(KeysFailed.class)
                    .hasMessageContaining("\"odd\" cannot be used from here");
        }
    }
}
