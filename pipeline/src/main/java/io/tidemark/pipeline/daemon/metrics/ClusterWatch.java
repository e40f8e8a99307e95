package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.archive.ConfiguredRepository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.daemon.metrics.HostMetrics.Range;
import io.tidemark.pipeline.daemon.metrics.WatchedCluster.Place;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.pipeline.restore.history.SpanSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    private final WatchedCluster cluster;
    private final ClusterCounts counts;
    private final WalFigures wal;
    private final @Nullable Survey<WalDirectory> directory;
    private final Clock clock;
    private final List<Watched> repositories = new ArrayList<>();

    /** One repository, with the questions about it. */
    private record Watched(
            Place place,
            @Nullable Survey<Span> span,
            @Nullable Survey<Long> free,
            @Nullable Survey<Rehearsals> rehearsals) {
        List<Survey<?>> surveys() {
            return Stream.<Survey<?>>of(span, free, rehearsals)
                    .filter(Objects::nonNull)
                    .toList();
        }
    }

    /** @param files for everything that may block */
    ClusterWatch(
            WatchedCluster cluster, Range range, ClusterCounts counts, WalFigures wal, Clock clock, Scheduler files) {
        this.cluster = cluster;
        this.counts = counts;
        this.wal = wal;
        this.clock = clock;
        Path data = cluster.dataDirectory();
        this.directory = data == null
                ? null
                : new Survey<>(
                        Mono.fromCallable(() -> WalDirectory.read(data))
                                .doOnNext(found -> wal.add(clock.instant(), found))
                                .subscribeOn(files),
                        OFTEN,
                        clock);
        Mono<SystemIdentifier> system = data == null
                ? Mono.empty()
                : Mono.fromCallable(() ->
                                new SystemIdentifier(ClusterIdentity.read(data).systemIdentifier()))
                        // If there is no server on this host, the repositories are still reported.
                        .onErrorComplete(IOException.class)
                        .subscribeOn(files);
        for (Place place : cluster.places()) {
            Path root = place.directory();
            repositories.add(new Watched(
                    place,
                    range == Range.THIS_HOST
                            ? null
                            : new Survey<>(
                                    span(place.repository(), system).subscribeOn(files),
                                    root == null ? IN_A_BUCKET : NOW_AND_THEN,
                                    clock),
                    root == null
                            ? null
                            : new Survey<>(
                                    Mono.fromCallable(() ->
                                                    Files.getFileStore(root).getUsableSpace())
                                            .subscribeOn(files),
                                    OFTEN,
                                    clock),
                    range == Range.THIS_HOST
                            ? null
                            : new Survey<>(
                                    rehearsals(place.repository()).subscribeOn(files),
                                    root == null ? IN_A_BUCKET : NOW_AND_THEN,
                                    clock)));
        }
    }

    private Mono<Rehearsals> rehearsals(ConfiguredRepository configured) {
        return Mono.usingWhen(
                configured.opening(),
                repository -> sequential(() -> Rehearsals.ifAllowed(repository.objects(), clock.instant())),
                repository -> Mono.fromRunnable(repository::close));
    }

    private static Mono<Span> span(ConfiguredRepository configured, Mono<SystemIdentifier> system) {
        return system.singleOptional()
                .flatMap(known -> Mono.usingWhen(
                        configured.opening(),
                        repository ->
                                sequential(() -> SpanSearch.spanOf(RestoreSource.of(repository), known.orElse(null))
                                        .orElse(null)),
                        repository -> Mono.fromRunnable(repository::close)));
    }

    String name() {
        return cluster.name();
    }

    /** Starts all questions that are due. Never blocks. */
    void look(Instant now) {
        if (directory != null) {
            directory.askIfDue();
        }
        for (Watched watched : repositories) {
            watched.surveys().forEach(Survey::askIfDue);
            counts.of(watched.place().repository().name()).look(now);
        }
    }

    void stop() {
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
        List<Span> spans = repositories.stream()
                .map(watched -> span(watched).answer())
                .filter(Objects::nonNull)
                .toList();
        return new Standing.Cluster(
                cluster.name(),
                wal.standing(found),
                counts.failures(),
                counts.fetched(),
                schedule,
                jobs,
                cluster.allowedBackupAge().apply(clock.instant()),
                repositories.stream()
                        .map(watched -> standing(watched, found.answer(), spans))
                        .toList(),
                counts.receiver());
    }

    private static Survey.Answer<Span> span(Watched watched) {
        return watched.span() == null
                ? new Survey.Answer<>(null, null, null)
                : watched.span().last();
    }

    private Standing.Repository standing(Watched watched, @Nullable WalDirectory wal, List<Span> spans) {
        ConfiguredRepository repository = watched.place().repository();
        RepositoryFigures.Counted counted = counts.of(repository.name()).counted();
        Survey.Answer<Span> survey = span(watched);
        Long free = watched.free() == null ? null : watched.free().last().answer();
        Span span = survey.answer();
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
                span == null ? null : notBehind(span, wal),
                span == null ? 0 : Lag.of(span, spans),
                free == null ? -1 : free,
                watched.rehearsals() == null
                        ? null
                        : watched.rehearsals().last().answer());
    }

    /**
     * Corrects the latest moment that can be restored. A segment that was archived late was written earlier. Everything that
     * still waits in pg_wal is newer than the stored WAL.
     */
    private static Span notBehind(Span span, @Nullable WalDirectory wal) {
        Instant until = span.until();
        Instant oldest = wal == null ? null : wal.waiting().oldest();
        Instant last = span.lastBackup();
        if (until == null || oldest == null || !oldest.isBefore(until)) {
            return span;
        }
        return span.until(last != null && oldest.isBefore(last) ? last : oldest);
    }
}
