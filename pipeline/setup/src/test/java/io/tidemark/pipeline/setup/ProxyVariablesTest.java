package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxyVariablesTest {
    @Test
    void variables_becomeSettings_andThePasswordStaysOutOfThem() {
        ProxyVariables proxy = ProxyVariables.in(Map.of(
                        "HTTPS_PROXY",
                        "http://a%5Cb:p+w%40d@proxy.example.com:3128/",
                        "http_proxy",
                        "other:1",
                        "no_proxy",
                        ".corp, 10.0.0.0/8,"))
                .orElseThrow();

        assertThat(proxy.settings())
                .isEqualTo(Map.of(
                        "proxy.url",
                        "http://proxy.example.com:3128",
                        "proxy.user",
                        "a\\b",
                        "proxy.except.0",
                        ".corp",
                        "proxy.except.1",
                        "10.0.0.0/8"));
        assertThat(proxy.password()).isEqualTo("p+w@d");
        assertThat(ProxyVariables.in(Map.of("https_proxy", "", "NO_PROXY", "a")))
                .isEmpty();
    }

    @Test
    void setup_proposesTheProxyForABucket_andPutsItsPasswordIntoAFile() {
        Path file = Path.of("/etc/tidemark/tidemark.yaml");
        Function<String, NewInstallation> to = repository -> new NewInstallation(
                file,
                "main",
                new LocalServer(Path.of("/srv/pg"), "host=/tmp"),
                RepositoryAddress.parse(repository, Path.of("/")),
                List.of(),
                Map.of("https_proxy", "http://backup:secret@proxy.example.com:3128", "NO_PROXY", "*.corp,::1"));
        NewInstallation bucket = to.apply("s3://backups/prod");

        assertThat(ConfigurationReader.readAgain(bucket.text(), List.of(), Map.of(), Path.of("/"))
                        .configuration()
                        .proxy())
                .isEqualTo(new ProxySettings(
                        URI.create("http://proxy.example.com:3128"),
                        "backup",
                        new SecretReference.OfFile(file.resolveSibling("proxy.password")),
                        List.of("*.corp", "::1")));
        assertThat(bucket.credentialFiles()).containsExactly(file.resolveSibling("proxy.password"));
        assertThat(bucket.text().content()).doesNotContain("secret");
        assertThat(to.apply("/backup").text().content()).doesNotContain("proxy");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"socks5://user:secret@proxy:1080", "https://user:secret@proxy:443", "http://secret@proxy:3128"})
    void proxyThatCannotBeUsed_isRefused_withoutItsPassword(String url) {
        assertThatThrownBy(() -> ProxyVariables.in(Map.of("HTTPS_PROXY", url)))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageNotContaining("secret");
    }
}
