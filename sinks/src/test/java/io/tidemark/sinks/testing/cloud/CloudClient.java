package io.tidemark.sinks.testing.cloud;

import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.cloud.CloudConnection;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.HttpClients;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.upload.PartMemory;
import java.net.URI;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Opens stores of Azure and Google Cloud for a test. Its environment directs the services for tokens to the test's own server, so that no
 * test asks the metadata address of a cloud.
 */
public final class CloudClient {
    public static final int PART_BYTES = 5 << 20;
    public static final String ACCOUNT = "account";

    public final PartMemory memory = new PartMemory(PartMemory.BYTES);
    public final Map<String, String> environment = new ConcurrentHashMap<>();
    public final AtomicReference<String> secret = new AtomicReference<>("");
    /** How far the client's clock is ahead. */
    public final AtomicReference<Duration> later = new AtomicReference<>(Duration.ZERO);

    public final List<X509Certificate> trusted = new ArrayList<>();

    public final AtomicReference<HttpProxy> proxy = new AtomicReference<>();

    private final URI endpoint;

    public CloudClient(URI endpoint) {
        this.endpoint = endpoint;
        tokensAt(endpoint);
    }

    public void tokensAt(URI service) {
        environment.put("GCE_METADATA_HOST", service.getAuthority());
        environment.put("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.toString());
        environment.put("AZURE_AUTHORITY_HOST", service + "/");
    }

    public CloudConnection open(Vendor vendor, Login login, String bucket) {
        Clock clock = new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return Instant.now().plus(later.get());
            }
        };
        return new CloudConnection(
                new CloudSettings(
                        vendor,
                        vendor == Vendor.AZURE ? ACCOUNT : "",
                        bucket,
                        "a+b%/",
                        endpoint,
                        null,
                        login,
                        null,
                        null,
                        PART_BYTES),
                new CloudTools(
                        memory,
                        Schedulers.boundedElastic(),
                        () -> Retry.max(2)
                                .filter(StoreUnavailable.class::isInstance)
                                .onRetryExhaustedThrow((spec, last) -> last.failure()),
                        clock,
                        new SecureRandom(),
                        environment,
                        secret::get,
                        List.copyOf(trusted),
                        name -> false,
                        proxy.get(),
                        new HttpClients()));
    }
}
