package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.daemon.metrics.HostMetrics.Range;
import io.tidemark.pipeline.daemon.metrics.RepositoryWatch.Reading;
import io.tidemark.pipeline.daemon.metrics.WatchedCluster.Place;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.ObjectStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Watches one cluster: it looks into pg_wal often, and into the repositories from time to time. */
final class ClusterWatch {
    private static final Duration OFTEN = Duration.ofSeconds(5);
    private static final Duration NOW_AND_THEN = Duration.ofSeconds(30);

    /** Each look into a bucket costs requests. */
    private static final Duration IN_A_BUCKET = Duration.ofMinutes(5);

    /** A key server writes each request into its audit log. */
    private static final Duration KEYS = Duration.ofMinutes(1);

    private static final Duration SHEET = Duration.ofMinutes(30);

    /** While somebody looks at the page, new WAL is listed after this time, and any repository after the next. */
    private static final Duration FOR_THE_PAGE = Duration.ofMinutes(1);

    private static final Duration LONGEST_FOR_THE_PAGE = Duration.ofMinutes(8);

    private final WatchedCluster cluster;
    private final Range range;
    private final RecoveryTime.Way quickest;
    private final Survey<Void> keys;
    private final Survey<Observation.Reported> sheet;
    private final Survey<Observation.Unstored> unstored;
    private final Survey<FirstBackup.State> firstBackup;
    private final ClusterCounts counts;
    private final WalFigures wal;
    private final @Nullable Survey<WalDirectory> directory;
    /** It is read together with the directory. */
    private volatile @Nullable FillingStatus filling;

    private final Survey<Long> announced;
    private @Nullable Instant mark;
    /** Counts the changes that commands of this host have announced. */
    private final AtomicLong changes = new AtomicLong();

    private final AtomicLong changesAskedFor = new AtomicLong();

    private final Clock clock;
    private final List<Watched> repositories = new ArrayList<>();

    /** One repository, with the questions about it. */
    private record Watched(
            Place place,
            @Nullable Survey<Reading> outlook,
            @Nullable Survey<Long> free) {
        List<Survey<?>> surveys() {
            return Stream.<Survey<?>>of(outlook, free).filter(Objects::nonNull).toList();
        }
    }

    /** @param files for everything that may block */
    ClusterWatch(
            WatchedCluster cluster, Range range, ClusterCounts counts, WalFigures wal, Clock clock, Scheduler files) {
        this.cluster = cluster;
        this.counts = counts;
        this.wal = wal;
        this.clock = clock;
        this.range = range;
        this.quickest = RecoveryTime.Way.onThisHost(cluster.settings());
        this.keys = new Survey<>(cluster.keys().subscribeOn(files), KEYS, clock);
        this.announced = new Survey<>(
                Mono.fromCallable(this::readMark).doOnNext(any -> catchUp()).subscribeOn(files), Duration.ZERO, clock);
        this.firstBackup = new Survey<>(Mono.fromSupplier(cluster.firstBackup()).subscribeOn(files), OFTEN, clock);
        this.sheet = new Survey<>(cluster.sheet(), SHEET, clock);
        this.unstored = new Survey<>(
                Mono.defer(() -> cluster.unstored()
                                .apply(standing(null, List.of()).repositories().stream()
                                        .map(Standing.Repository::observed)
                                        .toList()))
                        .subscribeOn(files),
                NOW_AND_THEN,
                clock);
        Path data = cluster.settings().dataDirectory();
        this.directory = data == null
                ? null
                : new Survey<>(
                        Mono.fromCallable(() -> WalDirectory.read(data))
                                .doOnNext(found -> {
                                    wal.add(clock.instant(), found);
                                    filling = FillingStatus.at(data, clock.instant());
                                })
                                .subscribeOn(files),
                        OFTEN,
                        clock);

        for (Place place : cluster.places()) {
            Path root = place.directory();
            repositories.add(new Watched(
                    place,
                    range == Range.THIS_HOST
                            ? null
                            : new Survey<>(
                                    outlook(place.repository()).subscribeOn(files),
                                    root == null ? IN_A_BUCKET : NOW_AND_THEN,
                                    clock),
                    root == null
                            ? range == Range.THIS_HOST
                                    ? null
                                    : new Survey<>(
                                            place.repository()
                                                    .store()
                                                    .flatMap(ObjectStore::space)
                                                    .map(DiskSpace::freeBytes),
                                            IN_A_BUCKET,
                                            clock)
                            : new Survey<>(
                                    Mono.fromCallable(() ->
                                                    Files.getFileStore(root).getUsableSpace())
                                            .subscribeOn(files),
                                    OFTEN,
                                    clock)));
        }
    }

    private Mono<Reading> outlook(ConfiguredRepository configured) {
        RepositoryWatch watch = new RepositoryWatch(
                cluster.inUse(), () -> counts.of(configured.name()).counted().files(), this::readMark, clock);
        return watch.look(configured.opening());
    }

    /** Returns how many changes were announced so far. Blocks. */
    synchronized long readMark() {
        Instant found = cluster.changes().get();
        if (mark != null && !found.equals(mark)) {
            changes.incrementAndGet();
        }
        mark = found;
        return changes.get();
    }

    /** Reads the repositories that have changed since their last reading, and returns whether there is none. Never blocks. */
    boolean catchUp() {
        long count = changes.get();
        boolean isNew = changesAskedFor.getAndSet(count) != count;
        boolean isCurrent = true;
        for (Watched watched : repositories) {
            Survey.Answer<Reading> last = last(watched);
            boolean waits = last.problem() == null && isOutdated(last.answer());
            isCurrent &= !waits;
            // A repository that could not be read gets one early try, because the command may have reached it.
            if (watched.outlook() != null && (waits || isNew && last.problem() != null)) {
                watched.outlook().askNow();
            }
        }
        return isCurrent;
    }

    private boolean isOutdated(@Nullable Reading reading) {
        return reading != null && reading.changes() != changes.get();
    }

    /** Reads repositories earlier than usual, because somebody looks at the page. Never blocks. */
    void hurry() {
        for (Watched watched : repositories) {
            Reading reading = last(watched).answer();
            Instant archived =
                    counts.of(watched.place().repository().name()).counted().lastArchived();
            if (watched.outlook() != null && reading != null) {
                boolean hasGrown = archived != null && archived.isAfter(reading.wal());
                watched.outlook().askSooner(hasGrown ? FOR_THE_PAGE : LONGEST_FOR_THE_PAGE, LONGEST_FOR_THE_PAGE);
            }
        }
    }

    String name() {
        return cluster.name();
    }

    /** Starts all questions that are due. Never blocks. */
    void look(Instant now) {
        firstBackup.askIfDue();
        if (directory != null) {
            directory.askIfDue();
        }
        for (Watched watched : repositories) {
            watched.surveys().forEach(Survey::askIfDue);
            counts.of(watched.place().repository().name()).look(now);
        }
        if (range == Range.EVERYTHING) {
            announced.askIfDue();
            keys.askIfDue();
            sheet.askIfDue();
        }
        if (repositories.stream()
                .filter(watched -> watched.place().repository().requirement() == Requirement.REQUIRED)
                .map(ClusterWatch::last)
                .allMatch(last -> last.at() != null || last.problem() != null)) {
            unstored.askIfDue();
        }
    }

    void stop() {
        announced.stop();
        firstBackup.stop();
        keys.stop();
        sheet.stop();
        unstored.stop();
        if (directory != null) {
            directory.stop();
        }
        repositories.forEach(watched -> watched.surveys().forEach(Survey::stop));
    }

    /** @param schedule null if this process takes no backups of the cluster */
    Standing.Cluster standing(Standing.@Nullable Schedule schedule, List<Standing.Job> jobs) {
        Survey.Answer<WalDirectory> found = directory == null
                ? new Survey.Answer<>(null, null, "no data directory is configured")
                : directory.last();
        List<RecoveryWindow> spans = repositories.stream()
                .flatMap(watched ->
                        Optional.ofNullable(last(watched).answer())
                                .map(reading -> reading.outlook().window())
                                .stream())
                .toList();
        Survey.Answer<Void> asked = keys.last();
        Survey.Answer<Observation.Unstored> commits = unstored.last();
        return new Standing.Cluster(
                cluster.settings(),
                wal.standing(found, filling),
                counts.failures(),
                counts.fetched(),
                schedule,
                jobs,
                repositories.stream()
                        .map(watched -> standing(watched, found.answer(), spans))
                        .toList(),
                counts.receiver(),
                asked.at() == null && asked.problem() == null
                        ? null
                        : new Observation.Reported(Concern.KEY_UNAVAILABLE, "", asked.problem()),
                commits.problem() == null
                        ? commits.answer()
                        : new Observation.Unstored(Duration.ZERO, commits.problem()),
                sheet.last().answer(),
                Objects.requireNonNullElse(firstBackup.last().answer(), FirstBackup.State.AWAITED),
                quickest);
    }

    private static Survey.Answer<Reading> last(Watched watched) {
        return watched.outlook() == null
                ? new Survey.Answer<>(null, null, null)
                : watched.outlook().last();
    }

    private Standing.Repository standing(Watched watched, @Nullable WalDirectory wal, List<RecoveryWindow> spans) {
        ConfiguredRepository repository = watched.place().repository();
        RepositoryFigures.Counted counted = counts.of(repository.name()).counted();
        Survey.Answer<Reading> survey = last(watched);
        Long free = watched.free() == null ? null : watched.free().last().answer();
        Reading reading = survey.answer();
        Outlook outlook = reading == null ? null : reading.outlook();
        RecoveryWindow span = outlook == null ? null : outlook.window();
        return new Standing.Repository(
                repository.name(),
                repository.requirement(),
                counted.files(),
                counted.bytes(),
                counted.bytesPerSecond(),
                counted.errors(),
                counted.lastArchived(),
                counted.lastError(),
                survey.at(),
                survey.problem(),
                outlook == null || span == null ? outlook : outlook.with(notBehind(span, wal)),
                span == null ? 0 : Lag.of(span, spans),
                free == null ? -1 : free,
                reading == null ? null : new Standing.Listed(reading.wal(), reading.records(), isOutdated(reading)));
    }

    /**
     * Corrects the time up to which the archive is complete. A segment that was archived late was written earlier. Everything that
     * still waits in pg_wal is newer than the stored WAL.
     */
    private static RecoveryWindow notBehind(RecoveryWindow span, @Nullable WalDirectory wal) {
        Instant until = span.archived();
        Instant oldest = wal == null ? null : wal.waiting().oldest();
        Instant last = span.lastBackup();
        if (until == null || oldest == null || !oldest.isBefore(until)) {
            return span;
        }
        return span.archived(last != null && oldest.isBefore(last) ? last : oldest);
    }
}
