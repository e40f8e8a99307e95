package io.tidemark.pipeline.engine;

import io.tidemark.pipeline.archive.ConfiguredRepository;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.config.TdeSettings;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.decorator.Meter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Everything that one configuration names: stores, keys, clients. Each part is built when it is first needed. */
public interface Site {
    /** Returns the whole configuration, read and checked. */
    Configuration configuration();

    EventLog events();

    Clock clock();

    SecureRandom random();

    /** Returns the threads for compression and cryptography, as many as {@code limits.workers}. */
    Scheduler cpu();

    /** Returns the threads for calls that block, and for time limits: {@link FileThreads}. */
    Scheduler files();

    /**
     * Returns the store of a cluster in one repository. This call does not touch the repository. If the cluster's directory is
     * missing there, each operation on the store fails with that.
     */
    ObjectStore store(ClusterSettings cluster, RepositorySettings repository);

    /**
     * Returns the same store after creating the cluster's directory if it is missing, and after checking that the store can
     * hold a repository. Only for {@code init}.
     */
    Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository);

    /** Returns counters of all requests, by the names of the repositories. archive-push and archive-get do not count theirs. */
    Map<String, Meter> traffic();

    /** Returns the keys that the configuration names. */
    ConfiguredKeys keys();

    /** Returns the access to the keyset with which the cluster's objects are sealed. */
    KeysetAccess keysets(ClusterSettings cluster);

    /** Returns the object that opens the cluster's repositories. */
    RepositoryAccess repositories(ClusterSettings cluster);

    /** Opens one repository of the cluster; the subscriber closes it. */
    default Mono<Repository> open(ClusterSettings cluster, RepositorySettings repository) {
        return repositories(cluster).open(repository.name(), repository.requirement(), store(cluster, repository));
    }

    /** Returns a repository as archiving uses it: it is opened with each use, and may not be reachable. */
    ConfiguredRepository archive(ClusterSettings cluster, RepositorySettings repository);

    /**
     * Returns the name of the node to which a data directory belongs: the configured name, or one made of host name and real
     * path.
     */
    String node(ClusterSettings cluster, Path dataDirectory);

    /** Returns the client for PostgreSQL. Its threads start with the first call. */
    PostgresClient postgres();

    /** Returns how to connect to the cluster's server. Blocks if a service file has to be read. */
    ConnectionSettings connection(ClusterSettings cluster);

    /** Returns the client of a KMIP server, without a connection yet. */
    KmipService kmip(KeyProviderSettings.InKmip settings);

    /**
     * Returns the access to the principal keys of the cluster's pg_tde.
     *
     * @param standIns key providers that are used instead of pg_tde's own ones
     * @param dataDirectory where relative paths in pg_tde's files start; null if there is none
     */
    PrincipalKeys principalKeys(TdeProviders.StandIns standIns, @Nullable Path dataDirectory);

    /** Does the same with the cluster's own settings. With {@code tde.state: off}, no principal key is asked for. */
    default PrincipalKeys principalKeys(ClusterSettings cluster, @Nullable Path dataDirectory) {
        if (cluster.tde().state() == TdeSettings.State.OFF) {
            return new PrincipalKeys(provider -> {
                throw new KeysFailed(
                        "pg_tde's keys are not asked for", "cluster." + cluster.name() + ".tde.state is off");
            });
        }
        return principalKeys(TdeProviders.StandIns.of(cluster.tde().providers()), dataDirectory);
    }
}
