package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** Examples of a {@link Standing}. */
final class Standings {
    static final Instant NOW = Instant.parse("2026-12-24T03:00:00Z");
    static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    private static final long GIB = 1L << 30;

    private static final Rehearsal PASSED = new Rehearsal(
            NOW.minusSeconds(80_000),
            NOW.minusSeconds(79_200),
            true,
            "db1",
            "the end of the archived WAL",
            List.of(),
            null,
            new Rehearsal.Measured(600_000, 42_000L, GIB, 500_000, GIB, 90_000),
            3,
            null,
            null);
    private static final Rehearsals REHEARSALS = new Rehearsals(PASSED, PASSED, NOW);

    private Standings() {}

    static final Standing.Schedule SCHEDULE = new Standing.Schedule(
            NOW.plusSeconds(3600),
            null,
            NOW.minusSeconds(82_800),
            3,
            1,
            new Standing.Fault(NOW.minusSeconds(600), "store", "the bucket does not answer"),
            null);

    /** Returns an example in which every figure is known. */
    static Standing whole() {
        return of(List.of(
                repository("local", Requirement.REQUIRED, null, 3 * GIB),
                repository("paris", Requirement.OPTIONAL, "store away", -1)));
    }

    static Standing of(List<Standing.Repository> repositories) {
        WalDirectory directory = new WalDirectory(
                new WaitingWal(3, 3 * (16L << 20), NOW.minusSeconds(42)),
                18 * GIB,
                100 * GIB,
                Lsn.parse("0/9000000"),
                ArchiverProcess.RUNS,
                Map.of("tidemark", 32L << 20),
                null,
                null,
                WalProtection.NOT_WANTED,
                null);
        Standing.Cluster cluster = new Standing.Cluster(
                new ClusterSettings("main", null, null, null, null),
                new Standing.Wal(directory, null, 160 << 20, 1048576.0, null),
                Map.of("store", 2L),
                12,
                SCHEDULE,
                List.of(new Standing.Job(
                        "rehearse",
                        "rehearsal",
                        new Standing.Schedule(NOW.plusSeconds(7200), null, NOW.minusSeconds(79_200), 2, 0, null, null),
                        NOW.minusSeconds(165_600))),
                repositories,
                Standing.Receiver.STREAMING,
                null,
                null,
                null,
                FirstBackup.State.DUE,
                RecoveryTime.Way.ORDINARY);
        return new Standing(
                NOW,
                NOW.minusSeconds(7200),
                150 << 20,
                List.of(cluster),
                List.of(Standing.Expiry.certificate("client certificate", "vault1", NOW.plusSeconds(86_400))),
                HostMetrics.Range.EVERYTHING,
                null);
    }

    static Standing.Repository repository(String name, Requirement requirement, String problem, long freeBytes) {
        RecoveryWindow span = new RecoveryWindow(
                SYSTEM,
                2,
                NOW.minusSeconds(86_400),
                NOW.minusSeconds(7 * 86_400),
                NOW.minusSeconds(60),
                NOW.minusSeconds(50),
                List.of(),
                WalSegmentName.parse("000000010000000000000008"),
                WalSegmentSize.DEFAULT,
                0,
                null,
                0,
                Collections.emptySortedMap(),
                null);
        return new Standing.Repository(
                name,
                requirement,
                40,
                40 * (16L << 20),
                2097152.0,
                Map.of("store", 1L),
                NOW.minusSeconds(5),
                new Standing.Fault(NOW.minusSeconds(600), "store", "put in /backup: disk full"),
                NOW.minusSeconds(120),
                problem,
                new Outlook(
                        Production.NONE,
                        List.of(),
                        span,
                        TimelinesInUse.NO_CHOICE,
                        null,
                        problem == null ? REHEARSALS : Rehearsals.NONE,
                        null),
                problem == null ? 0 : 4,
                freeBytes,
                new Standing.Listed(NOW.minusSeconds(120), NOW.minusSeconds(120), /* hasChanged= */ false));
    }

    /** Makes a cluster that has only repositories. */
    static WatchedCluster watched(String name, List<WatchedCluster.Place> places) {
        return new WatchedCluster(
                new ClusterSettings(name, null, null, null, null),
                Optional::empty,
                () -> Instant.MIN,
                Mono.empty(),
                Mono.empty(),
                any -> Mono.empty(),
                places,
                () -> FirstBackup.State.DUE);
    }
}
