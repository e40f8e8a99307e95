package io.tidemark.pipeline.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.s3.StsTransport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProxyPropertiesTest {
    @Test
    void proxy_needsPropertiesOnlyForTheStoresThatReadThem() {
        Properties system = new Properties();
        Configuration chain = withProxy("repository.r.s3.bucket=pg-backups", "repository.r.s3.region=eu-west-3");

        ProxyProperties.require(withProxy("repository.r.directory=/backup"), system);
        assertThatThrownBy(() -> ProxyProperties.require(chain, system))
                .isInstanceOfSatisfying(
                        UsageError.class,
                        error -> assertThat(error.hint().orElseThrow())
                                .contains("-D" + HttpProxy.DISABLED_SCHEMES + "= ", "=" + StsTransport.NAME));

        system.putAll(Map.of(HttpProxy.DISABLED_SCHEMES, "", StsTransport.PROPERTY, StsTransport.NAME));
        ProxyProperties.require(chain, system);
    }

    private static Configuration withProxy(String... settings) {
        return ConfigurationReader.read(
                        "/dev/null",
                        Stream.concat(Stream.of("proxy.url=http://127.0.0.1:3128"), Stream.of(settings))
                                .toList(),
                        Map.of(),
                        Path.of("/"))
                .configuration();
    }
}
