package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.daemon.metrics.WatchedCluster.Place;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMapReader;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Draws what can be recovered from each repository, for the page. It lists no backups and no WAL: it takes the reading of {@link
 * RepositoryWatch} from the standing, and adds restore points and drops. That happens only while somebody looks at the page, and not often.
 * A request never waits for a repository, and several open pages cost no more than one.
 */
final class MapWatch {
    private static final Duration NOW_AND_THEN = Duration.ofMinutes(1);

    /** Each look into a bucket costs requests. */
    private static final Duration IN_A_BUCKET = Duration.ofMinutes(15);

    /** How many of the newest segments are searched for restore points. {@code tidemark timeline} searches all. */
    private static final long SEGMENTS = 2048;

    private static final String UNREADABLE = "The repository cannot be read now. tidemark daemon status says why.";
    private static final String FIRST = "The repository is being read for the first time. This page will show it soon.";
    private static final String AGAIN =
            "The backups have changed, and the repository is being read again. This page will show it soon.";

    private final List<Watched> repositories = new ArrayList<>();

    /** @param backups those of the reading that the map was drawn from */
    private record Drawing(RecoveryMap map, List<BackupLabel> backups) {}

    /**
     * All that the page shows.
     *
     * @param damaged the maps that have found damage within the recovery window of the standing
     */
    record Page(Standing standing, List<RepositoryMap> maps, List<RepositoryMap> damaged) {}

    /** @param latest the reading that the next map is drawn from */
    private record Watched(
            String cluster,
            String repository,
            ClusterHints hints,
            AtomicReference<@Nullable Outlook> latest,
            Survey<Drawing> survey) {
        /** The page shows the standing too, so both get the same rehearsal and the same recovery window. */
        void addTo(Page page, Standing.Cluster own, Standing.Repository one) {
            Outlook outlook = one.outlook();
            if (outlook != null) {
                latest.set(outlook);
                survey.askIfDue();
            }
            Survey.Answer<Drawing> last = survey.last();
            Drawing drawing = last.answer();
            String problem = last.problem() == null && one.problem() == null ? null : UNREADABLE;
            if (outlook == null || drawing == null) {
                page.maps().add(shown(null, problem == null ? FIRST : problem));
            } else if (problem == null && !backups(outlook).equals(drawing.backups())) {
                survey.askNow();
                page.maps().add(shown(null, AGAIN));
            } else {
                RecoveryMap map = drawing.map();
                Rehearsals rehearsals = own.rehearsals(one).orNewer(map.rehearsals());
                boolean isDamaged = passesDamage(one.span(), map);
                RepositoryMap shown = shown(
                        one.problem() != null || isDamaged
                                ? map.with(rehearsals)
                                : map.with(one.production(), one.span(), rehearsals),
                        problem);
                page.maps().add(shown);
                if (isDamaged) {
                    page.damaged().add(shown);
                }
            }
        }

        private RepositoryMap shown(@Nullable RecoveryMap map, @Nullable String problem) {
            return new RepositoryMap(cluster, repository, hints, map, problem);
        }
    }

    /** @param files for everything that may block */
    MapWatch(List<WatchedCluster> clusters, Clock clock, Scheduler files) {
        for (WatchedCluster cluster : clusters) {
            ClusterHints hints = ClusterHints.of(null, cluster.name(), clusters.size());
            for (Place place : cluster.places()) {
                ConfiguredRepository repository = place.repository();
                AtomicReference<@Nullable Outlook> latest = new AtomicReference<>();
                Mono<Drawing> map = Mono.usingWhen(
                                repository.opening(),
                                opened -> sequential(() -> draw(opened, requireNonNull(latest.get()), clock)),
                                opened -> Mono.fromRunnable(opened::close))
                        .subscribeOn(files);
                repositories.add(new Watched(
                        cluster.name(),
                        repository.name(),
                        hints,
                        latest,
                        new Survey<>(map, place.directory() == null ? IN_A_BUCKET : NOW_AND_THEN, clock)));
            }
        }
    }

    /** Returns what is known now. If a map is old, it is drawn again for the next call. Never blocks. */
    Page look(Standing standing) {
        Page page = new Page(standing, new ArrayList<>(), new ArrayList<>());
        for (Standing.Cluster own : standing.clusters()) {
            for (Standing.Repository one : own.repositories()) {
                repositories.stream()
                        .filter(watched -> watched.cluster().equals(own.name())
                                && watched.repository().equals(one.name()))
                        .forEach(watched -> watched.addTo(page, own, one));
            }
        }
        return page;
    }

    private static Drawing draw(Repository repository, Outlook outlook, Clock clock) {
        List<Inventory> systems = outlook.systems().stream()
                .map(system -> system.through(repository.objects()))
                .toList();
        return new Drawing(
                RecoveryMapReader.recent(clock, SEGMENTS).of(repository, systems, outlook.production()),
                backups(outlook));
    }

    private static List<BackupLabel> backups(Outlook outlook) {
        return outlook.systems().stream()
                .flatMap(system -> system.keptBackups().stream())
                .map(ManifestLine.Header::label)
                .toList();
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

    void stop() {
        repositories.forEach(watched -> watched.survey().stop());
    }
}
