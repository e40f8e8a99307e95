package io.tidemark.sinks.cloud;

import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Mono;

/**
 * A client for one container of Azure or one bucket of Google Cloud. Opening it may block, but sends nothing. Any thread may use it. Its
 * connections end with {@link CloudTools#clients}.
 */
public final class CloudConnection {
    private final CloudSettings settings;
    private final CloudService service;

    public CloudConnection(CloudSettings settings, CloudTools tools) {
        this.settings = settings;
        this.service = CloudLibraries.service(settings, tools);
    }

    /**
     * Returns a store for the keys that begin with the configured prefix, {@code root} and a slash.
     *
     * @param root the cluster's name
     */
    public ObjectStore store(String root) {
        return new CloudStore(service, settings, keys(root));
    }

    /** Fails with {@link io.tidemark.sinks.StoreUnsuitable} if the bucket is missing, or of a kind that cannot be a repository. */
    public Mono<Void> requireSuitable(String root) {
        return service.requireSuitable(keys(root));
    }

    private String keys(String root) {
        return settings.prefix() + root + "/";
    }
}
