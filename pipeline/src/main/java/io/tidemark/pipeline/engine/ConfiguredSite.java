package io.tidemark.pipeline.engine;

import io.tidemark.pipeline.archive.ConfiguredRepository;
import io.tidemark.pipeline.backup.BackupSettings;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.config.NodeName;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.SegmentDecryption;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.ReadOnlyStore;
import io.tidemark.sinks.StoreCapabilities;
import io.tidemark.sinks.decorator.Meter;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.local.LocalDirectoryStore;
import io.tidemark.sinks.s3.PartMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Builds the stores, keys and clients of one configuration. No other class does. Each part is built when it is first needed, so
 * that a command loads only the classes that it uses.
 */
public final class ConfiguredSite implements Site {
    /** Time limit for one part of an upload. After it, {@code RetryingStore} uploads the whole object again. */
    private static final Duration PART_DEADLINE = Duration.ofMinutes(1);

    private final Engine engine;
    private final Supplier<Configuration> configuration;
    private final Supplier<EventLog> events;
    private final Occasion occasion;

    private @Nullable StoreFlow flow;
    private @Nullable Buckets buckets;
    private @Nullable ConfiguredKeys keys;
    private @Nullable KeyServers keyServers;

    ConfiguredSite(Engine engine, Supplier<Configuration> configuration, Supplier<EventLog> events, Occasion occasion) {
        this.engine = engine;
        this.configuration = configuration;
        this.events = events;
        this.occasion = occasion;
    }

    @Override
    public Configuration configuration() {
        return configuration.get();
    }

    @Override
    public EventLog events() {
        return events.get();
    }

    @Override
    public Clock clock() {
        return engine.clock();
    }

    @Override
    public SecureRandom random() {
        return engine.random();
    }

    @Override
    public Scheduler cpu() {
        return engine.cpu(configuration().limits());
    }

    @Override
    public Scheduler files() {
        return engine.files();
    }

    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        if (repository.place() instanceof RepositoryPlace.Directory place) {
            return flowing(
                    cluster,
                    repository,
                    LocalDirectoryStore.open(place.directory().resolve(cluster.name()), files(), random()));
        }
        RepositoryPlace.Bucket bucket = (RepositoryPlace.Bucket) repository.place();
        ObjectStore store = buckets().store(bucket, cluster.name());
        String why = whyNotToWrite(cluster, bucket);
        return flowing(cluster, repository, why == null ? store : new ReadOnlyStore(store, why));
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        if (repository.place() instanceof RepositoryPlace.Directory place) {
            return LocalDirectoryStore.create(
                            place.directory().resolve(cluster.name()), cluster.dataDirectory(), files(), random())
                    .map(store -> flowing(cluster, repository, store));
        }
        RepositoryPlace.Bucket bucket = (RepositoryPlace.Bucket) repository.place();
        String why = whyNotToWrite(cluster, bucket);
        return why == null
                ? buckets().tried(bucket, cluster.name()).map(store -> flowing(cluster, repository, store))
                : Mono.error(() -> new StoreFailed("init in " + bucket.of(cluster.name()) + ": " + why));
    }

    private Buckets buckets() {
        if (buckets == null) {
            buckets = new Buckets(
                    files(), clock(), random(), RetryPolicy.within(PART_DEADLINE), partBytes(), engine.environment());
        }
        return buckets;
    }

    /** Returns the memory for the parts of one bucket. The daemon counts them in its budget for each file that it archives. */
    private long partBytes() {
        long all = occasion == Occasion.COMMAND
                ? BackupSettings.partBytes(
                        MemoryBudget.bytesWithin(configuration().limits()))
                : MemoryBudget.PARTS_OF_WAL;
        return PartMemory.share(all, configuration().buckets().size());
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
            node = node(cluster, dataDirectory);
        }
        return only.equals(node)
                ? null
                : "only node " + only + " may write there (s3.single-writer), this is "
                        + (node == null ? "none: no data directory is configured" : node);
    }

    /**
     * Adds retries, limits and counters to a store; one object for each repository and cluster. archive-push and archive-get
     * add nothing to a directory without limits: they are started for each segment, and classes that are not loaded cost no
     * time. Synchronized, since buckets are opened at the same time.
     */
    private synchronized ObjectStore flowing(
            ClusterSettings cluster, RepositorySettings repository, ObjectStore store) {
        boolean far = store.capabilities().durability() == StoreCapabilities.Durability.SERVICE;
        if (occasion.isForOneFile() && !far && !configuration().limits().anyRate()) {
            return store;
        }
        if (flow == null) {
            flow = new StoreFlow(
                    configuration().limits(), occasion.operationDeadline(configuration()), random(), events());
        }
        return flow.around(repository.name(), cluster.name(), store);
    }

    @Override
    public Map<String, Meter> traffic() {
        return flow == null ? Map.of() : flow.meters();
    }

    @Override
    public synchronized ConfiguredKeys keys() {
        if (keys == null) {
            keys = new ConfiguredKeys(configuration().keys(), engine.environment(), random(), files(), keyServers());
        }
        return keys;
    }

    @Override
    public PrincipalKeys principalKeys(TdeProviders.StandIns standIns, @Nullable Path dataDirectory) {
        TdeProviders providers = new TdeProviders(standIns, keys(), keyServers(), dataDirectory, files());
        return new PrincipalKeys(providers::of);
    }

    private synchronized KeyServers keyServers() {
        if (keyServers == null) {
            keyServers = new KeyServers(engine::loops, files(), random(), engine.environment(), this::events, clock());
        }
        return keyServers;
    }

    @Override
    public KmipService kmip(KeyProviderSettings.InKmip settings) {
        return new KmipService(settings, keyServers().kmipClients(), files());
    }

    @Override
    public KeysetAccess keysets(ClusterSettings cluster) {
        return keys().access(cluster, events());
    }

    @Override
    public RepositoryAccess repositories(ClusterSettings cluster) {
        return occasion.isForOneFile()
                ? new RepositoryAccess(keysets(cluster), cpu())
                : new RepositoryAccess(
                        keysets(cluster),
                        cpu(),
                        () -> new SegmentDecryption(() -> principalKeys(cluster, cluster.dataDirectory())));
    }

    @Override
    public ConfiguredRepository archive(ClusterSettings cluster, RepositorySettings repository) {
        RepositoryAccess access = repositories(cluster);
        String place = repository.place().of(cluster.name());
        if (repository.place() instanceof RepositoryPlace.Bucket bucket) {
            // This shows now whether the libraries for buckets are installed, before anything is done.
            buckets();
            // Certificates, credentials and host names may be on a server that does not answer. Then only this
            // repository has to wait.
            return new ConfiguredRepository(
                    repository.name(),
                    repository.requirement(),
                    place + " at " + bucket.s3().endpoint(),
                    Mono.defer(() -> opened(access, cluster, repository)).subscribeOn(files()));
        }
        return new ConfiguredRepository(
                repository.name(), repository.requirement(), place, opened(access, cluster, repository));
    }

    private Mono<Repository> opened(RepositoryAccess access, ClusterSettings cluster, RepositorySettings repository) {
        return access.openRemembered(repository.name(), repository.requirement(), store(cluster, repository));
    }

    @Override
    public String node(ClusterSettings cluster, Path dataDirectory) {
        if (cluster.node() != null) {
            return cluster.node();
        }
        try {
            String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
            return NodeName.of(host, dataDirectory.toRealPath());
        } catch (IOException e) {
            throw new UsageError("the node's default name needs the data directory " + dataDirectory + ": " + e, e);
        }
    }

    @Override
    public PostgresClient postgres() {
        return new PostgresClient(engine.loops(), files(), random());
    }

    @Override
    public ConnectionSettings connection(ClusterSettings cluster) {
        return ConnectionSettings.parse(cluster.connection() == null ? "" : cluster.connection(), engine.environment());
    }

    /** Closes the clients that were opened for this configuration. The caller makes sure that nothing uses them any more. */
    public void close() {
        closeKeyServers();
        Buckets opened;
        synchronized (this) {
            opened = buckets;
        }
        if (opened != null) {
            opened.close();
        }
    }

    /** Closes the connections to key servers. If they are needed again, new ones are opened. */
    synchronized void closeKeyServers() {
        if (keyServers != null) {
            keyServers.close();
        }
    }

    synchronized Mono<Void> closeFlow() {
        return flow == null ? Mono.empty() : flow.close();
    }
}
