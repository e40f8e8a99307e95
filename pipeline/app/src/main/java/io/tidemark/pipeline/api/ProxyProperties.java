package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositoryPlace.BucketIdentity;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.s3.StsTransport;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Java and Amazon's SDK can use a proxy only with system properties. The API must not set them, so it asks for them before a store would. */
final class ProxyProperties {
    private ProxyProperties() {}

    static void require(Configuration configuration, Properties system) {
        if (configuration.proxy() == null) {
            return;
        }
        Map<String, String> needed = new TreeMap<>();
        for (RepositorySettings repository : configuration.repositories().values()) {
            boolean mayAskSts = repository.place() instanceof RepositoryPlace.Bucket bucket
                    && bucket.identity() instanceof BucketIdentity.Chain;
            if (mayAskSts || repository.place() instanceof RepositoryPlace.Cloud) {
                needed.put(HttpProxy.DISABLED_SCHEMES, "");
            }
            if (mayAskSts) {
                needed.put(StsTransport.PROPERTY, StsTransport.NAME);
            }
        }
        needed.keySet().removeAll(system.stringPropertyNames());
        if (!needed.isEmpty()) {
            throw new UsageError(
                    "proxy.url needs system properties that this JVM does not have",
                    needed.entrySet().stream()
                            .map(one -> "-D" + one.getKey() + "=" + one.getValue())
                            .collect(Collectors.joining(" ", "start Java with ", "")));
        }
    }
}
