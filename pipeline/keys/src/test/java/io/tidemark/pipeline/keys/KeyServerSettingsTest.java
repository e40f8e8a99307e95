package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider.How;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings.Waits;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the settings of Vault and of KMIP servers are read. */
final class KeyServerSettingsTest {
    @TempDir
    Path directory;

    private EffectiveConfiguration read(String yaml, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(directory.resolve("tidemark.yaml"), yaml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return ConfigurationReader.read(file.toString(), List.of(), environment, directory);
    }

    private Configuration read(String yaml) throws IOException {
        return read(yaml, Map.of()).configuration();
    }

    private List<String> faults(String yaml) {
        TidemarkException failure = catchThrowableOfType(TidemarkException.class, () -> read(yaml));
        return failure.details().isEmpty() ? List.of(failure.getMessage()) : failure.details();
    }

    @Test
    void vaultProvider_isReadWithItsDefaults() throws IOException {
        Configuration configuration = read("""
            keys:
              provider:
                plain: { vault: { address: "https://vault:8200", token-file: /t } }
                full: { vault: { address: "http://127.0.0.1:8100", mount: /kv/pg/, token-file: /t, namespace: a/, trust: /ca } }
              recipients: [ { provider: plain, key: tidemark prod } ]
            """);

        assertThat(configuration.keys().providers().values())
                .containsExactly(
                        new VaultSettings(
                                "full",
                                URI.create("http://127.0.0.1:8100"),
                                "kv/pg",
                                Path.of("/t"),
                                "a/",
                                Path.of("/ca"),
                                null,
                                List.of()),
                        new VaultSettings(
                                "plain",
                                URI.create("https://vault:8200"),
                                "secret",
                                Path.of("/t"),
                                null,
                                null,
                                null,
                                List.of()));
        assertThat(configuration.keys().recipients())
                .containsExactly(new RecipientSettings.OfProvider("plain", "tidemark prod", How.GET));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{ vault: { address: \"http://vault:8200\", token-file: /t } }   | expected https://host",
                "{ vault: { address: \"https://v/x\", token-file: /t } }         | expected https://host",
                "{ vault: { address: \"https://v\" } }                           | vault.token-file is missing",
                "{ vault: { token-file: /t } }                                     | vault.address is missing",
                "{ vault: { address: \"https://v\", token-file: /t, mount: a/../b } } | expected a path",
                "{ vault: { address: \"https://v\", token-file: /t }, file: /k } | expected only one of file, vault"
                        + " and kmip",
                "{ vault: { address: \"https://v\", token-file: /t, token: x } } | token",
            })
    void vaultProvider_faultsAreNamed(String provider, String fault) {
        assertThat(faults("keys: { provider: { v: " + provider + " } }"))
                .singleElement()
                .asString()
                .contains(fault);
    }

    @Test
    void recipientOnAKeyServer_withoutAKeyName_isRefused() {
        assertThat(faults("keys: { provider: { v: { vault: { address: \"https://v\", token-file: /t } } },"
                        + " recipients: [ { provider: v }, { recovery: /r, key: k } ] }"))
                .satisfiesExactly(
                        one -> assertThat(one).contains("keys.recipients.0.key is missing"),
                        two -> assertThat(two).contains("keys.recipients.1.key: is for a provider's key"));
    }

    @Test
    void kmipProvider_isReadWithItsDefaults() throws IOException {
        Configuration configuration = read("""
            keys:
              provider:
                plain: { kmip: { hosts: [ "kms" ], certificate: /c.p12, trust: /ca } }
                full:
                  kmip:
                    hosts: [ kms1.example.com:5696, "[2001:db8::7]", 192.0.2.7:9998 ]
                    certificate: /c
                    key: /k
                    password: env:KMS_PASSWORD
                    trust: /ca
                    server-name: appliance
                    ciphers: [ TLS_RSA_WITH_AES_128_CBC_SHA256 ]
                    connect-timeout: 1s
                    request-timeout: 2s
                    deadline: 3s
              recipients: [ { provider: plain, key: a, how: encrypt }, { provider: full, key: b } ]
            """);

        assertThat(configuration.keys().providers().values())
                .containsExactly(
                        new KmipServerSettings(
                                "full",
                                List.of(
                                        new KmipHost("kms1.example.com", 5696),
                                        new KmipHost("2001:db8::7", 5696),
                                        new KmipHost("192.0.2.7", 9998)),
                                Path.of("/c"),
                                Path.of("/k"),
                                new SecretReference.OfEnvironment("KMS_PASSWORD"),
                                Path.of("/ca"),
                                "appliance",
                                List.of("TLS_RSA_WITH_AES_128_CBC_SHA256"),
                                new Waits(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(3))),
                        new KmipServerSettings(
                                "plain",
                                List.of(new KmipHost("kms", 5696)),
                                Path.of("/c.p12"),
                                null,
                                null,
                                Path.of("/ca"),
                                null,
                                List.of(),
                                new Waits(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofSeconds(30))));
        assertThat(configuration.keys().recipients())
                .containsExactly(
                        new RecipientSettings.OfProvider("plain", "a", How.ENCRYPT),
                        new RecipientSettings.OfProvider("full", "b", How.GET));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{ kmip: { hosts: [ a ], certificate: /c } }                            | kmip.trust is missing",
                "{ kmip: { hosts: [ a ], trust: /t } }                                  | kmip.certificate is missing",
                "{ kmip: { hosts: [], certificate: /c, trust: /t } }                    | kmip.hosts.0 is missing",
                "{ kmip: { certificate: /c, trust: /t } }                               | kmip.hosts.0 is missing",
                "{ kmip: { hosts: [ \"a:0\" ], certificate: /c, trust: /t } }           | expected host or host:port",
                "{ kmip: { hosts: [ \"a:65536\" ], certificate: /c, trust: /t } }       | expected host or host:port",
                "{ kmip: { hosts: [ \"kmip://a\" ], certificate: /c, trust: /t } }      | expected host or host:port",
                "{ kmip: { hosts: [ \"[1:2]\" ], certificate: /c, trust: /t } }         | expected host or host:port",
                "{ kmip: { hosts: [ a, \"a:5696\" ], certificate: /c, trust: /t } }     | one host is named twice",
                "{ kmip: { hosts: [ \"a b\" ], certificate: /c, trust: /t } }           | expected host or host:port",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t, password: x } }    | expected file:/",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t, deadline: 1h } }   | expected a duration",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t, ciphers: [ TLS_NULL_WITH_NULL_NULL ] } } |"
                        + " expected the name",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t, verify: no } }     | no setting",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t }, file: /k }       | expected only one of",
                "{ kmip: { hosts: [ a ], certificate: /c, trust: /t }, vault: { address: \"https://v\", token-file: /t"
                        + " } } | expected only one of",
            })
    void kmipProvider_faultsAreNamed(String provider, String fault) {
        assertThat(faults("keys: { provider: { v: " + provider + " } }"))
                .singleElement()
                .asString()
                .contains(fault);
    }

    @Test
    void recipientThatEncrypts_isRefusedForProvidersThatCannot() {
        assertThat(faults("keys: { provider: { b: { file: /k }, k: { kmip: { hosts: [ a ], certificate: /c, trust: /t }"
                        + " } }, recipients: [ { provider: b, how: encrypt }, { provider: k, how: encrypt }, {"
                        + " recovery: /r, how: get }, { provider: k, key: k, how: fetch } ] }"))
                .satisfiesExactlyInAnyOrder(
                        one -> assertThat(one).contains("keys.recipients.0.how: encrypt is for a key at a KMIP server"),
                        two -> assertThat(two).contains("keys.recipients.1.key is missing"),
                        three -> assertThat(three).contains("keys.recipients.2.how: is for a provider's key"),
                        four -> assertThat(four).contains("keys.recipients.3.how: expected get or encrypt"));
    }

    @Test
    void singleValue_isAListWithOneItem_andAVariableMayHoldSeveral() throws IOException {
        String yaml = """
                keys:
                  provider:
                    kms:
                      kmip:
                        hosts: kms1:24396
                        certificate: /srv/client.crt
                        key: /srv/client.key
                        trust: /srv/authority.pem
                """;

        assertThat(hosts(read(yaml, Map.of()))).containsExactly("0=kms1:24396");
        assertThat(hosts(read(yaml, Map.of("TIDEMARK_KEYS__PROVIDER__KMS__KMIP__HOSTS", "a:1, b:2"))))
                .containsExactly("0=a:1", "1=b:2");
    }

    private static List<String> hosts(EffectiveConfiguration effective) {
        String list = "keys.provider.kms.kmip.hosts.";
        return effective.lines().stream()
                .filter(line -> line.key().startsWith(list))
                .map(line -> line.key().substring(list.length()) + "=" + line.value())
                .toList();
    }
}
