package io.tidemark.pipeline.extras.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.failure.UsageError;
import java.util.Map;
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
