package io.tidemark.sinks.azure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AzureTransportTest {

    @ParameterizedTest
    @CsvSource({
        "https://shop.blob.core.windows.net, ''",
        "https://shop-secondary.blob.core.windows.net, ''",
        "https://shop-secondary.blob.core.usgovcloudapi.net, ''",
        "https://shop-internetrouting.blob.core.windows.net, ''",
        "https://shop-microsoftrouting-secondary.blob.core.windows.net, ''",
        "http://127.0.0.1:10000, /shop",
        "http://shop-azurite.example.com:10000, /shop",
    })
    void account_isInThePathOnlyIfTheHostLacksIt(String address, String path) {
        assertThat(AzureTransport.base(address, "shop")).isEqualTo(address + path);
    }
}
