package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.BucketSettings;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.ReadOnlyStore;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.decorator.Meter;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.local.LocalDirectoryStore;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.upload.PartMemory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Builds the stores of one configuration, with their retries, limits and counters. No other class does. */
final class ConfiguredStores implements Stores {
    /** Time limit for one part of an upload. After it, {@code RetryingStore} uploads the whole object again. */
    private static final Duration PART_DEADLINE = Duration.ofMinutes(1);

    private final Engine engine;
    private final Supplier<Configuration> configuration;
    private final Supplier<EventLog> events;
    private final Occasion occasion;
    private @Nullable StoreFlow flow;
    private @Nullable Buckets buckets;
    private @Nullable Clouds clouds;
    private @Nullable SftpServers sftpServers;
    private volatile @Nullable Instant asOf;

    ConfiguredStores(
            Engine engine, Supplier<Configuration> configuration, Supplier<EventLog> events, Occasion occasion) {
        this.engine = engine;
        this.configuration = configuration;
        this.events = events;
        this.occasion = occasion;
    }

    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        Instant time = asOf;
        if (time != null) {
            RepositoryPlace.Bucket bucket = EarlierRepository.bucket(repository);
            return flowing(
                    cluster,
                    repository,
                    new EarlierRepository(
                            buckets().store(bucket, cluster.name()).asOf(time)));
        }
        if (repository.place() instanceof RepositoryPlace.Directory place) {
            return flowing(
                    cluster,
                    repository,
                    LocalDirectoryStore.open(
                            place.directory().resolve(cluster.name()), engine.files(), engine.random()));
        }
        if (repository.place() instanceof RepositoryPlace.Sftp sftp) {
            return flowing(cluster, repository, sftpServers().connection(sftp).store(cluster.name()));
        }
        if (repository.place() instanceof RepositoryPlace.Cloud cloud) {
            return flowing(cluster, repository, clouds().connection(cloud).store(cluster.name()));
        }
        RepositoryPlace.Bucket bucket = (RepositoryPlace.Bucket) repository.place();
        ObjectStore store = buckets().store(bucket, cluster.name());
        String why = whyNotToWrite(cluster, bucket);
        return flowing(cluster, repository, why == null ? store : new ReadOnlyStore(store, why));
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        if (asOf != null) {
            return Mono.error(() -> new AccessRefused("init: an earlier state of a bucket can only be read", null));
        }
        if (repository.place() instanceof RepositoryPlace.Directory place) {
            return LocalDirectoryStore.create(
                            place.directory().resolve(cluster.name()),
                            cluster.dataDirectory(),
                            engine.files(),
                            engine.random())
                    .map(store -> flowing(cluster, repository, store));
        }
        if (repository.place() instanceof RepositoryPlace.Sftp sftp) {
            ObjectStore store = store(cluster, repository);
            return sftpServers().tried(sftp, cluster.name(), store).thenReturn(store);
        }
        if (repository.place() instanceof RepositoryPlace.Cloud cloud) {
            // The trial runs with retries, because Google allows one write a second to a name.
            ObjectStore store = store(cluster, repository);
            return clouds().tried(cloud, cluster.name(), store).thenReturn(store);
        }
        RepositoryPlace.Bucket bucket = (RepositoryPlace.Bucket) repository.place();
        String why = whyNotToWrite(cluster, bucket);
        return why == null
                ? buckets()
                        .tried(repository.name(), bucket, cluster.name())
                        .map(store -> flowing(cluster, repository, store))
                : Mono.error(() -> new StoreFailed(
                        "init in " + bucket.of(cluster.name()) + ": " + why,
                        "give " + BucketSettings.SINGLE_WRITER.key(repository.name())
                                + " the name of this node. To let every node write, remove that setting, and set "
                                + BucketSettings.CONDITIONAL_WRITES.key(repository.name()) + "=optional"));
    }

    /** See {@link Site#ask}. */
    Mono<Boolean> ask(ClusterSettings cluster, RepositorySettings repository, Mono<Boolean> question) {
        if (repository.place() instanceof RepositoryPlace.Sftp sftp) {
            return sftpServers()
                    .connection(sftp)
                    .exists(cluster.name())
                    .flatMap(exists -> exists ? question : Mono.just(false));
        }
        return repository.place() instanceof RepositoryPlace.Directory place
                        && Files.notExists(place.directory().resolve(cluster.name()))
                ? Mono.just(false)
                : question;
    }

    /** See {@link Site#readAsOf}. */
    synchronized void readAsOf(Instant time) {
        if (flow != null) {
            throw new IllegalStateException("a store is in use already");
        }
        asOf = time;
    }

    @Nullable
    Instant asOf() {
        return asOf;
    }

    synchronized Buckets buckets() {
        if (buckets == null) {
            buckets = new Buckets(engine, RetryPolicy.within(PART_DEADLINE), partBytes(), this::proxy);
        }
        return buckets;
    }

    private synchronized Clouds clouds() {
        if (clouds == null) {
            clouds = new Clouds(engine, RetryPolicy.within(PART_DEADLINE), partBytes(), this::proxy);
        }
        return clouds;
    }

    /** Returns null if no proxy is configured. Blocks. The clients of stores know only their own exceptions, so the hint becomes part of the message. */
    private @Nullable HttpProxy proxy() {
        ProxySettings settings = configuration.get().proxy();
        try {
            return settings == null ? null : settings.read(engine.environment());
        } catch (TidemarkException e) {
            throw new StoreUnsuitable(HintedMessage.of(e), e);
        }
    }

    private synchronized SftpServers sftpServers() {
        if (sftpServers == null) {
            sftpServers = new SftpServers(engine);
        }
        return sftpServers;
    }

    /** Returns the memory for the parts of one bucket. The daemon counts them in its budget for each file that it archives. */
    private long partBytes() {
        long budget = MemoryBudget.bytesWithin(configuration.get().limits());
        long all = occasion == Occasion.COMMAND ? MemoryBudget.partsOfCommand(budget) : MemoryBudget.partsOfWal(budget);
        return PartMemory.share(all, configuration.get().buckets().size());
    }

    /** Returns why this node may not write to the bucket; null if it may. */
    private @Nullable String whyNotToWrite(ClusterSettings cluster, RepositoryPlace.Bucket bucket) {
        String only = bucket.singleWriter();
        if (only == null) {
            return null;
        }
        Path dataDirectory = cluster.dataDirectory();
        String node = cluster.node();
        if (node == null && dataDirectory != null) {
            node = LocalNode.of(cluster, dataDirectory);
        }
        return only.equals(node)
                ? null
                : "only node " + only + " may write there (s3.single-writer), this is "
                        + (node == null ? "none: no data directory is configured" : node);
    }

    /**
     * Adds retries, limits and counters to a store; one object for each repository and cluster. archive-push and archive-get
     * add nothing to a directory without limits: they may be started for each segment, and classes that are not loaded cost no
     * time. Synchronized, since buckets are opened at the same time.
     */
    private synchronized ObjectStore flowing(
            ClusterSettings cluster, RepositorySettings repository, ObjectStore store) {
        boolean far = store.capabilities().durability() == StoreCapabilities.Durability.SERVICE;
        if (occasion.isForOneFile() && !far && !configuration.get().limits().anyRate()) {
            return store;
        }
        if (flow == null) {
            flow = new StoreFlow(
                    configuration.get().limits(),
                    occasion.operationDeadline(configuration.get()),
                    engine.random(),
                    engine.storeTimer(),
                    events.get());
        }
        return flow.around(repository.name(), cluster.name(), store);
    }

    Map<String, Meter> traffic() {
        return flow == null ? Map.of() : flow.meters();
    }

    /** Closes the clients that were opened for this configuration. The caller makes sure that nothing uses them any more. */
    void close() {
        Buckets opened;
        SftpServers connected;
        synchronized (this) {
            opened = buckets;
            connected = sftpServers;
            if (clouds != null) {
                clouds.close();
            }
        }
        if (connected != null) {
            connected.close();
        }
        if (opened != null) {
            opened.close();
        }
    }
}
