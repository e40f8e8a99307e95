package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;

/** What a service shows after its first look, for tests of other packages. */
public record ServiceView(Standing standing, String metrics, String page) {
    /** @param changed stands in for what only a live server or a small disk could show */
    public static ServiceView of(Site site, Clock clock, Consumer<HostMetrics> work, UnaryOperator<Standing> changed) {
        HostMetrics metrics = new HostMetrics(HostMetrics.Range.EVERYTHING, clock, site.files());
        metrics.watch(site);
        work.accept(metrics);
        Standing standing = changed.apply(Flux.interval(Duration.ofMillis(10))
                .onBackpressureDrop()
                .doOnNext(tick -> metrics.look())
                .map(tick -> metrics.now())
                .filter(now -> hasLooked(now.clusters().get(0)))
                .blockFirst(Duration.ofMinutes(1)));
        return new ServiceView(
                standing,
                new Exposition().of(standing, "text/plain; version=0.0.4; charset=utf-8"),
                new StatusPage(new MapWatch.Page(standing, List.of(), List.of())).html());
    }

    private static boolean hasLooked(Standing.Cluster cluster) {
        // The RPO is not watched on a standby.
        WalDirectory wal = cluster.wal().directory();
        return cluster.keys() != null
                && (cluster.sheet() != null || cluster.repositories().get(0).problem() != null)
                && (cluster.unstored() != null || (wal != null && wal.promotion() != null))
                && (wal != null || cluster.wal().problem() != null)
                && cluster.repositories().stream().allMatch(one -> one.surveyed() != null || one.problem() != null);
    }

    /** Returns the standing of one cluster with another archiver, slot, disk and certificate. */
    public static Standing with(
            Standing all, ArchiverProcess archiver, long slotBytes, long freeBytes, Duration certificate) {
        Standing.Cluster one = all.clusters().get(0);
        WalDirectory wal = one.wal().directory();
        return new Standing(
                all.at(),
                all.started(),
                0,
                List.of(new Standing.Cluster(
                        one.settings(),
                        wal == null
                                ? one.wal()
                                : new Standing.Wal(
                                        new WalDirectory(
                                                wal.waiting(),
                                                wal.freeBytes(),
                                                wal.sizeBytes(),
                                                wal.written(),
                                                archiver,
                                                Map.of("old", slotBytes),
                                                wal.givenUp(),
                                                wal.promotion(),
                                                wal.protection(),
                                                wal.unfinishedRestore()),
                                        null,
                                        0,
                                        null,
                                        one.wal().filling()),
                        Map.of(),
                        0,
                        one.schedule(),
                        one.jobs(),
                        one.repositories().stream()
                                .map(own -> new Standing.Repository(
                                        own.name(),
                                        own.requirement(),
                                        0,
                                        0,
                                        null,
                                        own.errors(),
                                        own.lastArchived(),
                                        own.lastError(),
                                        own.surveyed(),
                                        own.problem(),
                                        own.outlook(),
                                        own.behind(),
                                        freeBytes,
                                        own.listed()))
                                .toList(),
                        one.receiver(),
                        one.keys(),
                        one.unstored(),
                        one.sheet(),
                        FirstBackup.State.DUE,
                        RecoveryTime.Way.ORDINARY)),
                List.of(Standing.Expiry.certificate("authority", "kms", all.at().plus(certificate))),
                HostMetrics.Range.EVERYTHING,
                null);
    }
}
