package io.tidemark.pipeline.runtime;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeptKeyset;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.ProviderCertificates;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.SegmentDecryption;
import io.tidemark.pipeline.keys.tde.TdeCertificates;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecorder;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.runtime.server.LiveServer;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.decorator.Meter;
import io.tidemark.sinks.decorator.StoreOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One configuration, with the stores, keys and clients that it names. Operations get a site and a cluster, whether a command, the daemon or the
 * Java API runs them. Each part is built when it is first needed, so that a command loads only the classes that it uses.
 */
public final class Site {
    private final Engine engine;
    private final Paths paths;
    private final Supplier<EffectiveConfiguration> reading;
    private final Occasion occasion;
    private final Supplier<EventLog> log;
    private final ConfiguredStores configured;
    private final Map<String, KeptKeyset> keysets = new ConcurrentHashMap<>();
    private Stores stores;

    /** Written by the command's thread, and read by that of {@code Main}. */
    private volatile @Nullable EffectiveConfiguration effective;

    private volatile boolean recordsDamage = true;

    private @Nullable EventLog events;
    private @Nullable ConfiguredKeys keys;
    private @Nullable KeyServers keyServers;

    /**
     * @param namedFile the configuration file, absolute, if the user has named it; null for the default one
     * @param workingDirectory where relative paths start
     * @param launcher the program that a restored server runs to fetch its WAL
     */
    public record Paths(@Nullable Path namedFile, Path workingDirectory, Supplier<Path> launcher) {}

    /** The configuration and the log are asked for once, when the first part needs them. */
    public Site(
            Engine engine,
            Paths paths,
            Supplier<EffectiveConfiguration> reading,
            Occasion occasion,
            Supplier<EventLog> log) {
        this.engine = engine;
        this.paths = paths;
        this.reading = reading;
        this.occasion = occasion;
        this.log = log;
        this.configured = new ConfiguredStores(engine, this::configuration, this::events, occasion);
        this.stores = configured;
    }

    /** Returns a site on the same threads for a new reading of this configuration file, with stores and keys of its own. */
    public Site with(EffectiveConfiguration configuration, Occasion use, EventLog otherLog) {
        Site other = new Site(engine, paths, () -> configuration, use, () -> otherLog);
        other.effective = configuration;
        return other;
    }

    /** Does the same for another file, such as that of a command which the daemon serves. */
    public Site forFile(EffectiveConfiguration configuration, Occasion use, EventLog otherLog) {
        Paths ofFile = new Paths(Path.of(configuration.file().name()), paths.workingDirectory(), paths.launcher());
        return new Site(engine, ofFile, () -> configuration, use, () -> otherLog);
    }

    /** Returns a site that uses these stores instead of the configured ones. */
    public Site with(Stores given) {
        Site other = new Site(engine, paths, reading, occasion, log);
        other.stores = given;
        return other;
    }

    public Engine engine() {
        return engine;
    }

    public Path workingDirectory() {
        return paths.workingDirectory();
    }

    public Path launcher() {
        return paths.launcher().get();
    }

    /** Returns the configuration, with the origin of each value. The first call reads and checks it. */
    public EffectiveConfiguration effective() {
        EffectiveConfiguration known = effective;
        if (known == null) {
            known = reading.get();
            effective = known;
        }
        return known;
    }

    /** See {@link CarriedConfiguration}. The caller may change the list. */
    public List<String> carriedConfiguration() {
        return CarriedConfiguration.words(paths.namedFile(), effective());
    }

    public Configuration configuration() {
        return effective().configuration();
    }

    /** Returns the configuration if the command has read it already. */
    public Optional<Configuration> configurationIfRead() {
        return Optional.ofNullable(effective).map(EffectiveConfiguration::configuration);
    }

    /** Returns the hints for messages about one cluster, in a process that works for several. */
    public ClusterHints hints(String cluster) {
        return ClusterHints.of(
                paths.namedFile(), cluster, configuration().clusters().size());
    }

    /** Returns the log for the events of one cluster. */
    public EventLog events(ClusterSettings cluster) {
        EventLog ofCluster = events().ofCluster(cluster.name());
        ClusterHints hints = hints(cluster.name());
        return event -> ofCluster.report(event.with(hints));
    }

    public EventLog events() {
        EventLog known = events;
        if (known == null) {
            known = log.get();
            events = known;
        }
        return known;
    }

    public Clock clock() {
        return engine.clock();
    }

    public SecureRandom random() {
        return engine.random();
    }

    /** Returns the threads for compression and cryptography, as many as {@code limits.workers}. */
    public Scheduler cpu() {
        return engine.cpu(configuration().limits());
    }

    /** Returns the threads for calls that block, and for time limits: {@link FileThreads}. */
    public Scheduler files() {
        return engine.files();
    }

    /** Returns whether {@code init} has made a repository. Unlike the store, this takes a missing directory for a no. May block. */
    public Mono<Boolean> hasMarker(ClusterSettings cluster, RepositorySettings repository) {
        return ask(cluster, repository, store -> store.stat(ObjectNames.MARKER).hasElement());
    }

    /** Does the same for another question. */
    public Mono<Boolean> ask(
            ClusterSettings cluster, RepositorySettings repository, Function<ObjectStore, Mono<Boolean>> question) {
        return configured.ask(cluster, repository, question.apply(store(cluster, repository)));
    }

    /** See {@link Stores#store}. */
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        return stores.store(cluster, repository);
    }

    /**
     * Makes every store of this site show its bucket as it was at a time, and refuse every change with {@code AccessRefused}. Call it
     * before the first store is used.
     */
    public void readAsOf(Instant time) {
        configured.readAsOf(time);
        stores = configured;
    }

    /** Returns the time of {@link #readAsOf}; empty if the stores show the present. */
    public Optional<Instant> asOf() {
        return Optional.ofNullable(configured.asOf());
    }

    /** See {@link Stores#newRoot}. */
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        return stores.newRoot(cluster, repository);
    }

    /** Returns the present counts by repository and operation, without operations that had no request. archive-push and archive-get do not count. */
    public Map<String, Map<String, Meter.Traffic>> requests() {
        Map<String, Map<String, Meter.Traffic>> all = new LinkedHashMap<>();
        configured.traffic().forEach((repository, meter) -> {
            Map<String, Meter.Traffic> used = new LinkedHashMap<>();
            for (StoreOperation operation : StoreOperation.values()) {
                if (meter.of(operation).requests() > 0) {
                    used.put(operation.toString(), meter.of(operation));
                }
            }
            all.put(repository, used);
        });
        return all;
    }

    /** Returns the keys that the configuration names. */
    public synchronized ConfiguredKeys keys() {
        if (keys == null) {
            keys = new ConfiguredKeys(configuration().keys(), engine.environment(), random(), files(), keyServers());
        }
        return keys;
    }

    private synchronized KeyServers keyServers() {
        if (keyServers == null) {
            keyServers = new KeyServers(
                    engine::loops,
                    files(),
                    random(),
                    engine.environment(),
                    this::events,
                    clock(),
                    () -> configuration().proxy());
            engine.closeAtTheEnd(keyServers);
        }
        return keyServers;
    }

    /** Returns the client of a KMIP server, without a connection yet. */
    public KmipService kmip(KmipServerSettings settings) {
        return (KmipService) keyServers().examined(settings);
    }

    /**
     * Returns the access to the principal keys of the cluster's pg_tde.
     *
     * @param standIns key providers that are used instead of pg_tde's own ones
     * @param dataDirectory where relative paths in pg_tde's files start; null if there is none
     */
    public PrincipalKeys principalKeys(TdeProviders.StandIns standIns, @Nullable Path dataDirectory) {
        return new PrincipalKeys(
                new TdeProviders(standIns, keys(), keyServers(), dataDirectory, files())::of,
                new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys(), keyServers(), dataDirectory, files())::of,
                standIns.providers());
    }

    /** Returns the settings of one of pg_tde's providers, whose paths must be absolute. */
    public KeyProviderSettings tdeSettings(ProviderFile.Provider provider) {
        return new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys(), keyServers(), null, files())
                .settings(provider);
    }

    /** Does the same with the cluster's own settings. With {@code tde.state: off}, no principal key is asked for. */
    public PrincipalKeys principalKeys(ClusterSettings cluster, @Nullable Path dataDirectory) {
        if (cluster.tde().state() == TdeSettings.State.OFF) {
            return new PrincipalKeys(provider -> {
                throw new KeysFailed(
                        "pg_tde's keys are not asked for", "cluster." + cluster.name() + ".tde.state is off");
            });
        }
        return principalKeys(TdeProviders.StandIns.of(cluster.tde().providers()), dataDirectory);
    }

    /** Emits the certificates of the providers that the cluster's pg_tde uses; nothing if its data directory is not on this host. */
    public Flux<TdeCertificates.OfProvider> tdeCertificates(ClusterSettings cluster) {
        Path directory = cluster.dataDirectory();
        if (directory == null || cluster.tde().state() == TdeSettings.State.OFF) {
            return Flux.empty();
        }
        return Flux.defer(() -> {
            TdeProviders own =
                    new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys(), keyServers(), directory, files());
            return new TdeCertificates(
                            new TdeDirectory(directory, files()),
                            new ProviderCertificates(
                                    own, cluster.tde().providers().keySet(), keyServers(), files()))
                    .all();
        });
    }

    /** Returns the KMIP servers that the cluster's pg_tde knows; none if its data directory is not on this host. Blocks. */
    public List<KmipServerSettings> tdeKeyServers(ClusterSettings cluster) {
        Path directory = cluster.dataDirectory();
        if (directory == null || Files.notExists(directory)) {
            return List.of();
        }
        TdeProviders own =
                new TdeProviders(TdeProviders.StandIns.of(Map.of()), keys(), keyServers(), directory, files());
        TdeFiles found = TdeDirectory.read(directory, TdeFiles.Scope.WAL).inUse();
        return found.providerOwners().stream()
                .flatMap(owner -> found.providers(owner).stream())
                .flatMap(file -> file.providers().stream())
                .flatMap(one -> one.options() instanceof ProviderFile.KmipOptions options
                        ? Stream.of(own.kmip(one, options))
                        : Stream.empty())
                .distinct()
                .toList();
    }

    /** Returns the access to the keyset with which the cluster's objects are sealed. */
    public KeysetAccess keysets(ClusterSettings cluster) {
        return keys().access(cluster, events(cluster));
    }

    /** Returns the object that opens the cluster's repositories. */
    public RepositoryAccess repositories(ClusterSettings cluster) {
        // The clients of a store and of a key server each take long to start, so they start side by side.
        if (configuration().hasRemoteRepository()) {
            keys().prepareServers();
        }
        RepositoryAccess access = occasion.isForOneFile()
                ? new RepositoryAccess(keysets(cluster), cpu())
                : new RepositoryAccess(
                        keysets(cluster),
                        cpu(),
                        () -> new SegmentDecryption(() ->
                                principalKeys(cluster, cluster.dataDirectory()).orNone()));
        return access.witnessedBy(
                name -> new DamageRecorder(name, clock(), () -> events(cluster), () -> recordsDamage, cpu()));
    }

    /** Makes this command only report the damage that it meets, because it has promised to write nothing. */
    public void recordNoDamage() {
        recordsDamage = false;
    }

    /** Opens one repository of the cluster; the subscriber closes it. */
    public Mono<Repository> open(ClusterSettings cluster, RepositorySettings repository) {
        return repositories(cluster).open(repository.name(), repository.requirement(), store(cluster, repository));
    }

    /** Returns a repository as archiving uses it: it is opened with each use, and may not be reachable. */
    public ConfiguredRepository archive(ClusterSettings cluster, RepositorySettings repository) {
        RepositoryAccess access = repositories(cluster);
        String place = repository.place().of(cluster.name());
        Mono<ObjectStore> store =
                Mono.fromSupplier(() -> store(cluster, repository)).subscribeOn(files());
        if (repository.place() instanceof RepositoryPlace.Directory) {
            return new ConfiguredRepository(
                    repository.name(), repository.requirement(), place, opened(access, cluster, repository), store);
        }
        if (repository.place() instanceof RepositoryPlace.Bucket bucket) {
            // This shows now whether the libraries for buckets are installed, before anything is done.
            configured.buckets();
            place += " at " + bucket.s3().endpoint();
        }
        // Certificates, credentials and host names may be on a server that does not answer. Then only this repository
        // has to wait.
        return new ConfiguredRepository(
                repository.name(),
                repository.requirement(),
                place,
                Mono.defer(() -> opened(access, cluster, repository)).subscribeOn(files()),
                store,
                keysets.computeIfAbsent(
                        cluster.name() + "/" + repository.name(), first -> new KeptKeyset(access, files())));
    }

    private Mono<Repository> opened(RepositoryAccess access, ClusterSettings cluster, RepositorySettings repository) {
        return access.openRemembered(repository.name(), repository.requirement(), store(cluster, repository));
    }

    /** Returns the name of the node to which a data directory belongs. */
    public String node(ClusterSettings cluster, Path dataDirectory) {
        return LocalNode.of(cluster, dataDirectory);
    }

    /** Returns the client for PostgreSQL. Its threads start with the first call. */
    public PostgresClient postgres() {
        return new PostgresClient(engine.loops(), files(), random());
    }

    /** Returns how to connect to the cluster's server. Blocks if a service file has to be read. */
    public ConnectionSettings connection(ClusterSettings cluster) {
        return connection(cluster.connection());
    }

    /** Does the same for a connection string; null for libpq's defaults. */
    public ConnectionSettings connection(@Nullable String text) {
        return ConnectionSettings.parse(text == null ? "" : text, engine.environment());
    }

    /** Returns the cluster's server, for questions about the end of its WAL. */
    public LiveServer server(ClusterSettings cluster) {
        return new LiveServer(
                postgres(),
                () -> connection(cluster),
                cluster.connection() == null ? LiveServer.Whose.DEFAULT : LiveServer.Whose.CONFIGURED);
    }

    /** Closes the clients that were opened for this configuration. The caller makes sure that nothing uses them any more. */
    public void close() {
        closeKeyServers();
        configured.close();
    }

    private synchronized void closeKeyServers() {
        if (keyServers != null) {
            keyServers.close();
        }
    }

    /** Ends the threads of the process. Waits a moment for tasks that clean up, such as removing temporary files. Blocks. */
    public void settle() {
        engine.settle();
    }
}
