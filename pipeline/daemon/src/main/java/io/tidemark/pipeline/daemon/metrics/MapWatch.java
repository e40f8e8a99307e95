package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.daemon.metrics.WatchedCluster.Place;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.GapCause;
import io.tidemark.pipeline.repository.catalog.damage.ReplayStops;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMapReader;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Knows what can be recovered from each repository, for the page. Repositories are read only while somebody looks at the page,
 * and not often. A request never waits for a repository, and several open pages cost no more than one.
 */
final class MapWatch {
    private static final Duration NOW_AND_THEN = Duration.ofMinutes(1);

    /** Each look into a bucket costs requests. */
    private static final Duration IN_A_BUCKET = Duration.ofMinutes(15);

    /** How many of the newest segments are searched for restore points. {@code tidemark timeline} searches all. */
    private static final long SEGMENTS = 2048;

    private final List<Watched> repositories = new ArrayList<>();

    /** Both come from one listing. It may lack what was stored after it had begun. */
    private record Reading(Instant begun, RecoveryMap map, Outlook outlook) {}

    /**
     * All that the page shows.
     *
     * @param damaged the maps that have found damage within the recovery window of the standing
     */
    record Page(Standing standing, List<RepositoryMap> maps, List<RepositoryMap> damaged) {}

    private record Watched(String cluster, String repository, ClusterHints hints, Survey<Reading> survey) {
        /** The page shows the standing too, so both get the same rehearsal, and the same recovery window unless that of the map is newer. */
        private RecoveryMap current(RecoveryMap map, Standing standing) {
            for (Standing.Cluster own : standing.clusters()) {
                for (Standing.Repository one : own.repositories()) {
                    if (own.name().equals(cluster) && one.name().equals(repository) && one.outlook() != null) {
                        Rehearsals rehearsals = own.rehearsals(one).orNewer(map.rehearsals());
                        return one.problem() != null || passesDamage(one.span(), map) || isOlder(one, map)
                                ? map.with(rehearsals)
                                : map.with(one.production(), one.span(), rehearsals);
                    }
                }
            }
            return map;
        }

        private boolean findsDamage(Standing standing) {
            Reading reading = survey.last().answer();
            return reading != null && own(standing).anyMatch(one -> passesDamage(one.span(), reading.map()));
        }

        private Stream<Standing.Repository> own(Standing standing) {
            return standing.clusters().stream()
                    .filter(one -> one.name().equals(cluster))
                    .flatMap(one -> one.repositories().stream())
                    .filter(one -> one.name().equals(repository));
        }

        private static boolean isOlder(Standing.Repository standing, RecoveryMap map) {
            RecoveryWindow window = standing.span();
            Instant until = window == null || window.gaps() > 0 ? null : window.until();
            return until != null
                    && map.newest().filter(own -> own.until().isAfter(until)).isPresent();
        }

        /** The map also reads segments that nobody has inspected. If it has found damage there, the page must not promise more. */
        private static boolean passesDamage(@Nullable RecoveryWindow window, RecoveryMap map) {
            Instant from = window == null ? null : window.from();
            Instant until = window == null ? null : window.until();
            return from != null
                    && until != null
                    && map.damage().isEmpty()
                    && map.ownLanes()
                            .flatMap(lane -> lane.gaps().stream())
                            .anyMatch(gap -> gap.cause() != GapCause.MISSING
                                    && !from.isAfter(gap.from())
                                    && !until.isBefore(gap.until()));
        }

        /** Adds this repository to a page. Where the two readings differ, the newer one counts for both parts. */
        Standing addTo(Standing standing, List<RepositoryMap> maps) {
            Survey.Answer<Reading> last = survey.last();
            Reading reading = last.answer();
            String problem = last.problem() == null
                    ? null
                    : "The repository cannot be read now. tidemark daemon status says why.";
            if (reading == null) {
                maps.add(new RepositoryMap(
                        cluster,
                        repository,
                        hints,
                        null,
                        problem == null
                                ? "The repository is being read for the first time. This page will show it soon."
                                : problem));
                return standing;
            }
            Standing newest = standing.with(cluster, repository, reading.outlook(), reading.begun());
            boolean isOutdated = problem == null
                    && own(newest)
                            .anyMatch(one -> one.listed() != null
                                    && one.listed().records().isAfter(reading.begun())
                                    && one.outlook() != null
                                    && !backups(one.outlook()).equals(backups(reading.outlook())));
            if (isOutdated) {
                survey.askNow();
                maps.add(
                        new RepositoryMap(
                                cluster,
                                repository,
                                hints,
                                null,
                                "The backups have changed, and the repository is being read again. This page will show it soon."));
            } else {
                maps.add(new RepositoryMap(cluster, repository, hints, current(reading.map(), newest), problem));
            }
            return newest;
        }

        private static List<BackupLabel> backups(Outlook outlook) {
            return outlook.systems().stream()
                    .flatMap(system -> system.keptBackups().stream())
                    .map(ManifestLine.Header::label)
                    .toList();
        }
    }

    /** @param files for everything that may block */
    MapWatch(List<WatchedCluster> clusters, Clock clock, Scheduler files) {
        for (WatchedCluster cluster : clusters) {
            ClusterHints hints = ClusterHints.of(null, cluster.name(), clusters.size());
            for (Place place : cluster.places()) {
                ConfiguredRepository repository = place.repository();
                Mono<Reading> map = Mono.usingWhen(
                                repository.opening(),
                                opened -> sequential(
                                        () -> read(opened, cluster.inUse().get().orElse(null), clock)),
                                opened -> Mono.fromRunnable(opened::close))
                        .subscribeOn(files);
                repositories.add(new Watched(
                        cluster.name(),
                        repository.name(),
                        hints,
                        new Survey<>(map, place.directory() == null ? IN_A_BUCKET : NOW_AND_THEN, clock)));
            }
        }
    }

    /** Returns what is known now. If that is old, the repositories are read for the next call. Never blocks. */
    Page look(Standing standing) {
        repositories.forEach(watched -> watched.survey().askIfDue());
        List<RepositoryMap> maps = new ArrayList<>();
        List<RepositoryMap> damaged = new ArrayList<>();
        Standing newest = standing;
        for (Watched watched : repositories) {
            newest = watched.addTo(newest, maps);
            if (watched.findsDamage(newest)) {
                damaged.add(maps.get(maps.size() - 1));
            }
        }
        return new Page(newest, maps, damaged);
    }

    private static Reading read(Repository repository, @Nullable LocalSystem local, Clock clock) {
        Instant begun = clock.instant();
        RootInfo info = RootInfo.of(repository);
        return new Reading(
                begun,
                RecoveryMapReader.recent(clock, SEGMENTS).of(repository, info, local),
                Outlook.of(repository.objects(), info.systems(), local, clock.instant(), any -> new ReplayStops())
                        .withNoticeOf(repository));
    }

    void stop() {
        repositories.forEach(watched -> watched.survey().stop());
    }
}
