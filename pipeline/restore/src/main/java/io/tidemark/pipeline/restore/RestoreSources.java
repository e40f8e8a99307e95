package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.search.before.Candidates;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.sinks.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The repositories and the keys from which a {@link Restore} reads. Repositories are opened when they are needed, and stay open until this is closed. */
public final class RestoreSources implements AutoCloseable {
    private final Site site;
    private final ClusterSettings cluster;
    private final List<RepositorySettings> repositories;
    private final @Nullable RootExpectation root;
    private final List<Repository> opened = new CopyOnWriteArrayList<>();
    private final Planner planner;
    private final PrincipalKeyCreation creation;
    private final KeptRanges ranges;
    private @Nullable List<Planner.Offer> offers;
    private SystemChoice.Stranger stranger = SystemChoice.Stranger.IGNORED;

    /**
     * @param repositories to ask; empty for all
     * @param root identity that the keysets must have, instead of the configured one; null for the configured one
     * @param toCreate the principal keys that {@link Restore#run} creates first, unless they exist
     */
    public RestoreSources(
            Site site,
            ClusterSettings cluster,
            List<String> repositories,
            @Nullable RootExpectation root,
            List<KeyChoice.Named> toCreate) {
        this.site = site;
        this.creation = new PrincipalKeyCreation(site, toCreate);
        this.cluster = cluster;
        this.root = root;
        this.ranges = new KeptRanges(site.files());
        List<String> carried = site.carriedConfiguration();
        site.asOf().ifPresent(time -> carried.addAll(List.of(RestoreCommandLine.AS_OF, time.toString())));
        // The options are asked for when the plan is written down. Then the repositories are open, so the accepted root
        // is known.
        RestoreCommandLine command = new RestoreCommandLine(
                site.launcher().toAbsolutePath(),
                () -> RestoreCommandLine.options(
                        carried,
                        cluster.name(),
                        root == null || opened.isEmpty()
                                ? null
                                : opened.get(0).derivations().rootHex()));
        this.repositories = site.configuration().repositories(repositories);
        this.planner = new Planner(site.clock(), site.cpu(), site.files(), command, keySources());
    }

    /** Returns the notice if the cluster has left every repository that a plan has opened. */
    Optional<String> leavingNotice() {
        return awaitOptional(LeavingNotice.ofAll(opened.stream()
                .flatMap(this::noticeIfKnown)
                .map(Mono::<String>justOrEmpty)
                .toList()));
    }

    private Stream<Optional<String>> noticeIfKnown(Repository repository) {
        try {
            return Stream.of(awaitOptional(LeavingNotice.in(repository)));
        } catch (StoreException away) {
            if (opened.size() == 1) {
                throw away;
            }
            return Stream.empty();
        }
    }

    /** Makes the data directory count as production in later plans, even if no repository knows it. */
    public void trustDataDirectory() {
        stranger = SystemChoice.Stranger.PRODUCTION;
    }

    /** Today's data directory says nothing about an earlier state of a bucket. */
    SystemChoice systemChoice() {
        return new SystemChoice(site.asOf().isPresent() ? null : localSystem(), stranger);
    }

    private @Nullable LocalSystem localSystem() {
        return stranger == SystemChoice.Stranger.IGNORED
                ? LocalSystem.in(cluster.dataDirectory())
                : DataDirectorySystem.inUse(site, cluster);
    }

    /** Returns the request with a turning point as its target. The server is promoted, because a paused one would keep the locks of that transaction. */
    public static RestoreRequest before(TurningPoint point, RestoreRequest asked) {
        return before(point.position(), point.system(), point.along(), asked);
    }

    /** Does the same for the start of a period. */
    public static RestoreRequest before(UndonePeriod.Found period, RestoreRequest asked) {
        return before(period.commits().first(), period.system(), period.along(), asked);
    }

    private static RestoreRequest before(
            Lsn position, SystemIdentifier system, TimelineId along, RestoreRequest asked) {
        return asked.endingBefore(position)
                .withSystem(system)
                .withTimeline(
                        asked.goal().timeline() == null ? along : asked.goal().timeline());
    }

    /** Returns the systems in which a statement is searched: production, and then those before it. */
    private List<SystemIdentifier> searchedSystems(RestoreRequest request) {
        if (request.goal().system() != null) {
            return List.of(request.goal().system());
        }
        List<SystemLives> all = new ArrayList<>();
        for (Planner.Offer offer : offers()) {
            try {
                SystemChoice.Listed listed = SystemChoice.Listed.of(await(offer.opening()));
                for (Restorable system : listed.systems()) {
                    if (request.goal().backup() != null
                            && system.inventory()
                                    .manifests()
                                    .containsKey(request.goal().backup())) {
                        return List.of(system.system());
                    }
                }
                all.add(listed.lives());
            } catch (StoreException | TidemarkException away) {
                // The search reports this, or refuses to go on without this repository.
            }
        }
        Production production = systemChoice().production(all, (repository, away) -> {});
        production.requireRestorable();
        return Stream.concat(Stream.ofNullable(production.current()), production.predecessors().stream())
                .map(SystemLife::system)
                .toList();
    }

    Planner planner() {
        return planner;
    }

    PrincipalKeyCreation creation() {
        return creation;
    }

    Site site() {
        return site;
    }

    /** Runs steps that restore the same backup more than once. What they download is kept in a directory, which the caller removes. */
    public <T> T downloadingOnce(Path directory, Supplier<T> steps) {
        ranges.keepIn(directory);
        try {
            return steps.get();
        } finally {
            ranges.keepIn(null);
        }
    }

    List<Planner.Offer> offers() {
        if (offers == null) {
            offers = repositories.stream()
                    .map(settings -> new Planner.Offer(
                            settings.name(),
                            settings.requirement(),
                            opening(settings).doOnNext(opened::add).map(RestoreSource::of)))
                    .toList();
        }
        return offers;
    }

    @Override
    public void close() {
        planner.close();
        opened.forEach(Repository::close);
    }

    /** Finds the last moment before a statement; see {@link StatementSearch#find}. */
    public TurningPoint turningPoint(RestoreRequest request, UndoneStatement statement, Candidates.Choice choice) {
        return search(request).find(statement, choice);
    }

    /** Does the same for the transactions of a period. */
    public UndonePeriod.Found period(RestoreRequest request, UndonePeriod period, UndoneStatement.Reach reach) {
        return search(request).find(period, reach);
    }

    /** Returns the rows and the DDL of the transaction that commits at a position. */
    public WrittenTransaction transaction(RestoreRequest request, long xid, Lsn commit) {
        return search(request).find(xid, commit);
    }

    private StatementSearch search(RestoreRequest request) {
        return new StatementSearch(
                site, cluster, repositories, this::opening, request.goal(), searchedSystems(request));
    }

    /**
     * Relative paths of pg_tde's key providers start in the data directory of the original cluster, if that is on this host.
     */
    private KeySources keySources() {
        return new KeySources(
                site.principalKeys(TdeProviders.StandIns.of(cluster.tde().providers()), cluster.dataDirectory()),
                site.configuration().keys().providers(),
                creation::provider,
                creation::ofOrigin,
                site.random(),
                site.files(),
                creation.providers(),
                cluster.dataDirectory());
    }

    public ClusterSettings cluster() {
        return cluster;
    }

    /** Returns the repositories that are asked. */
    public List<RepositorySettings> repositories() {
        return repositories;
    }

    /** Opens one of them anew; the subscriber closes it. */
    public Mono<Repository> opening(RepositorySettings settings) {
        RepositoryAccess access = site.repositories(cluster);

        return (root == null ? access : access.withRoot(root))
                .open(settings.name(), settings.requirement(), ranges.over(site.store(cluster, settings)))
                .onErrorMap(KeysFailed.class, this::withRecoveryKey);
    }

    /** A restore may be needed just when the key server is away. */
    private KeysFailed withRecoveryKey(KeysFailed failure) {
        KeySettings keys = site.configuration().keys();
        return failure.isTransient() && keys.recoveryKey() == null
                ? new KeysFailed(
                        failure.reason(),
                        String.valueOf(failure.getMessage()),
                        failure.hint().map(hint -> hint + ". ").orElse("")
                                + "If that server is lost, or you cannot wait, add --set keys.recovery-key=/PATH/recovery.key with the key from your safe",
                        failure)
                : failure;
    }
}
