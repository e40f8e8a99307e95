package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.daemon.metrics.Standings.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A service that watches clusters whose buckets are in memory. Its time passes only when a test says so. */
final class WatchedHost implements AutoCloseable {
    final SurveyTest.TestClock clock = new SurveyTest.TestClock();
    final Scheduler files = Schedulers.newBoundedElastic(4, 10_000, "files");
    final HostMetrics metrics = new HostMetrics(HostMetrics.Range.EVERYTHING, clock, files);
    private final Map<String, Bucket> buckets = new LinkedHashMap<>();
    private final Path state;

    WatchedHost(Path state) {
        this.state = state;
    }

    /** One cluster with its only repository. */
    final class Bucket {
        final TestRepository repository = new TestRepository();
        final AtomicInteger opened = new AtomicInteger();
        final ChangeMark mark;
        volatile Mono<Repository> opening = Mono.fromSupplier(repository::opened);
        volatile Mono<Void> keys = Mono.empty();
        private long segment = 3;

        private Bucket(String cluster) {
            mark = new ChangeMark(state.resolve(cluster));
        }

        /** Adds a backup for each of the last days, a rehearsal, and a recent commit. */
        Bucket healthy() {
            for (int days = 4; days >= 0; days--) {
                backup(Duration.ofDays(days).plusHours(2));
            }
            return rehearsal(Duration.ofHours(22), null).commit(Duration.ofSeconds(40));
        }

        Bucket backup(Duration ago) {
            Instant time = clock.instant().minus(ago);
            Lsn redo = new Lsn((segment << 24) + 40);
            TestBackup.ofDirectory(Backups.header(
                            BackupLabel.of(time, 1).value(),
                            1,
                            redo.toString(),
                            redo.plus(264).toString(),
                            time.toString(),
                            BackupOrigin.PRIMARY,
                            "START WAL LOCATION: x\n",
                            null))
                    .store(repository);
            return commit(ago);
        }

        Bucket commit(Duration ago) {
            return segment(ago, null);
        }

        /** @param point the name of a restore point; null for none */
        Bucket segment(Duration ago, String point) {
            Instant time = clock.instant().minus(ago);
            Lsn at = new Lsn((segment << 24) + 400);
            LogFacts found = new LogFacts(
                    1,
                    null,
                    new LogFacts.Ends(1, 0, time, time, at),
                    null,
                    point == null ? List.of() : List.of(new LogFacts.RestorePoint(at, time, point)),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    Set.of(),
                    ChangedFiles.NONE,
                    null);
            repository.put(
                    ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, segment++)),
                    new byte[1],
                    facts -> LogFactsField.into(facts.with("segmentSize", Wal.SIZE.bytes()), found),
                    time);
            return this;
        }

        Bucket gap() {
            segment++;
            return commit(Duration.ofSeconds(10));
        }

        /** @param problem null if it has passed */
        Bucket rehearsal(Duration ago, String problem) {
            Instant time = clock.instant().minus(ago);
            byte[] record = new Rehearsal(
                            time,
                            time,
                            problem == null,
                            "db1",
                            "the end",
                            List.of(),
                            null,
                            new Rehearsal.Measured(600_000, 42_000L, 1, 1, 1, 1),
                            3,
                            problem,
                            Backups.SYSTEM)
                    .content();
            repository.put(
                    RehearsalName.of(time, 1).objectName(), Rehearsal.KIND, TestRepository.frame(record), record);
            return this;
        }

        Bucket away() {
            opening = Mono.error(() -> new StoreFailed("https://s3.internal.example does not answer"));
            return this;
        }
    }

    Bucket add(String cluster) {
        return buckets.computeIfAbsent(cluster, Bucket::new);
    }

    /** Begins to watch, and asks nothing yet. */
    WatchedHost watch(Standing.Expiry... expiries) {
        metrics.tell(cluster -> new Standing.Schedule(NOW.plus(Duration.ofHours(22)), null, null, 0, 0, null, null));
        metrics.watch(
                buckets.entrySet().stream()
                        .map(one -> watched(one.getKey(), one.getValue()))
                        .toList(),
                Flux.just(expiries));
        return this;
    }

    private static WatchedCluster watched(String name, Bucket bucket) {
        Mono<Repository> opening = Mono.defer(() -> {
            bucket.opened.incrementAndGet();
            return bucket.opening;
        });
        return new WatchedCluster(
                new ClusterSettings(name, null, null, null, null),
                Optional::empty,
                bucket.mark::watch,
                Mono.defer(() -> bucket.keys),
                Mono.empty(),
                any -> Mono.empty(),
                List.of(new WatchedCluster.Place(
                        new ConfiguredRepository("paris", Requirement.REQUIRED, "paris", opening, Mono.empty()), null)),
                () -> FirstBackup.State.DUE);
    }

    /** Lets the service look until it waits for no answer. */
    WatchedHost settle() {
        await(() -> {
            metrics.look();
            return Protection.of(metrics.now(), List.of()).stream()
                    .flatMap(one -> one.problems().stream())
                    .allMatch(one -> one.command() != null);
        });
        return this;
    }

    String text() {
        return String.join("\n", metrics.now().text());
    }

    static void await(BooleanSupplier done) {
        assertThat(Flux.interval(Duration.ofMillis(20))
                        .onBackpressureDrop()
                        .publishOn(Schedulers.boundedElastic(), 1)
                        .any(tick -> done.getAsBoolean())
                        .block(Duration.ofMinutes(2)))
                .isTrue();
    }

    @Override
    public void close() {
        metrics.watch(List.of(), Flux.empty());
        files.disposeGracefully().block(Duration.ofMinutes(1));
    }
}
