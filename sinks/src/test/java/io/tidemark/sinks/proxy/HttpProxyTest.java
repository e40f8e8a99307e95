package io.tidemark.sinks.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which addresses go through the proxy. Nothing is connected here. */
final class HttpProxyTest {
    @ParameterizedTest
    @CsvSource({
        "example.com, https://example.com, false",
        "example.com, https://a.EXAMPLE.com./x, false",
        "example.com, https://badexample.com, true",
        ".example.com, https://example.com, false",
        "*.example.com, https://a.b.example.com, false",
        "example.com:443, https://example.com, false",
        "example.com:443, http://example.com, true",
        "10.0.0.0/9, http://10.127.0.1, false",
        "10.0.0.0/9, http://10.128.0.1, true",
        "10.0.0.0/8, http://10.example.com, true",
        "0.0.1, http://10.0.0.2, true",
        "0.0.0.0/0, http://[2001:db8::1], true",
        "2001:db8::/32, http://[2001:db8::1], false",
        "[2001:db8::1]:9000, http://[2001:db8:0::1]:9000, false",
        "*, https://example.com, false",
        "other, http://localhost:9000, false",
        "other, http://[::1], false",
        "other, http://169.254.170.2, false",
        "other, http://metadata.google.internal, false"
    })
    void exceptions_andAddressesOfThisMachine_areReachedDirectly(String exception, URI target, boolean served) {
        HttpProxy proxy = new HttpProxy(
                "proxy.example.org",
                3128,
                null,
                List.of(DirectHosts.parse(exception).orElseThrow()));

        assertThat(proxy.serves(target)).isEqualTo(served);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ".", "10.*", "10.0.0.0/33", "example.com/8", "http://example.com", "example.com:0", "a b"})
    void exception_thatCouldMatchNothing_isRefused(String text) {
        assertThat(DirectHosts.parse(text)).isEmpty();
    }
}
