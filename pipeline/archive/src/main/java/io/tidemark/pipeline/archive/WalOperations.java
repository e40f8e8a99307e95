package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.archive.request.PushSettings;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.config.ArchiveGetSettings;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Builds the archiver and the fetcher of one cluster, each for any number of files. */
public final class WalOperations {
    private final Site site;
    private final ClusterSettings cluster;
    private final EventLog events;

    public WalOperations(Site site, ClusterSettings cluster) {
        this.site = site;
        this.cluster = cluster;
        this.events = site.events(cluster);
    }

    /** Which repositories an archiver writes to. */
    public enum Reach {
        /** All of them, for a command: no other process would bring the file to the optional ones. */
        ALL,
        /** Only the required ones, for the daemon: it brings the optional ones up to date by itself. */
        REQUIRED
    }

    /** Builds an archiver. Blocks, since the default name of a node depends on the real path of the data directory. */
    public WalArchiver archiver(Origin origin, Reach reach) {
        return archiver(
                origin,
                repositories(List.of()).stream()
                        .filter(repository -> reach == Reach.ALL || repository.requirement() == Requirement.REQUIRED)
                        .toList());
    }

    /** Builds one for a single repository, whose failure is that of the push even if it is optional. */
    public WalArchiver archiver(Origin origin, RepositorySettings repository) {
        ConfiguredRepository one = site.archive(cluster, repository);
        return archiver(
                origin,
                List.of(new ConfiguredRepository(
                        one.name(), Requirement.REQUIRED, one.place(), one.opening(), one.store())));
    }

    /**
     * Archives a file of a stopped server that is rewound next. Conflicting WAL does not stop that, once each required repository has kept it: this
     * server will write no more of it.
     */
    public Mono<Void> pushBeforeRewind(Origin origin, Path file) {
        return Flux.fromIterable(site.configuration().repositories(List.of()))
                .filter(RepositorySettings::required)
                .transform(inTurn(one -> archiver(origin, one).push(file).onErrorComplete(KeptBeside::marks), 1))
                .then();
    }

    private WalArchiver archiver(Origin origin, List<ConfiguredRepository> repositories) {
        Configuration configuration = site.configuration();
        return new WalArchiver(
                repositories,
                origin,
                serverKeys(origin),
                new PushSettings(
                        site.node(cluster, origin.directory()),
                        "tidemark " + ProductVersion.text(),
                        configuration.archivePush().deadline()),
                new Compress(configuration.compression().level(), site.cpu()),
                WalArchiver.RememberedAnswers.in(site.keys().memory(events)),
                site.clock(),
                site.files(),
                events);
    }

    /** @param repositories to ask; empty for all */
    public WalFetcher fetcher(Origin origin, List<String> repositories) {
        return new WalFetcher(
                repositories(repositories),
                origin,
                serverKeys(origin),
                site.configuration().archiveGet(),
                site.files(),
                site.random(),
                events);
    }

    /**
     * Connects each subscriber to the server that runs on a data directory of this host. The subscriber closes the session.
     *
     * @param connection gives only the role, because it may lead to another node; null for libpq's defaults
     */
    public static Mono<PostgresConnection> ownServer(Site site, Path dataDirectory, @Nullable String connection) {
        return Mono.fromCallable(() -> RunningServer.address(dataDirectory.toAbsolutePath())
                        .map(own -> ConnectionSettings.of(own, Map.of()).hosts().get(0))
                        .map(host -> site.connection(connection).forReceiver(host, "tidemark promotion"))
                        .orElseThrow(() -> new PostgresFailed(
                                "no server runs on " + dataDirectory, "start it, and run this command on its host")))
                .subscribeOn(site.files())
                .flatMap(settings -> site.postgres().connect(settings, SessionMode.SQL));
    }

    /** Emits whether the last WAL that a running standby has received is the shutdown checkpoint of its primary. Asks no repository. */
    public Mono<Boolean> hasShutdownCheckpoint(Origin origin) {
        return Mono.usingWhen(
                        ownServer(site, origin.directory(), cluster.connection()),
                        StandbyState::positions,
                        PostgresConnection::close)
                .flatMap(state -> new PgWalReader(origin, serverKeys(origin), OutageWatch.FOR_A_KEY, site.files())
                        .endsWithShutdown(state.received()));
    }

    /** Returns a fetcher whose only repository fails because the configuration cannot be used. */
    public static WalFetcher unconfigured(Site site, Origin origin, UsageError why) {
        return new WalFetcher(
                List.of(new ConfiguredRepository("?", Requirement.REQUIRED, "", Mono.error(why), Mono.error(why))),
                origin,
                new ServerKeys(
                        origin,
                        TdeSettings.STANDARD,
                        () -> {
                            throw why;
                        },
                        site.files()),
                new ArchiveGetSettings(Duration.ofMinutes(1), Duration.ZERO),
                site.files(),
                site.random(),
                site.events());
    }

    /** Returns what a standby's archive-get remembers between its calls. */
    public TimeMarks marks() {
        return site.keys().memory(events);
    }

    private List<ConfiguredRepository> repositories(List<String> names) {
        return site.configuration().repositories(names).stream()
                .map(repository -> site.archive(cluster, repository))
                .toList();
    }

    private ServerKeys serverKeys(Origin origin) {
        return new ServerKeys(
                origin,
                cluster.tde(),
                () -> site.principalKeys(StandIns.of(cluster.tde().providers()), origin.directory()),
                site.files());
    }
}
