package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.health.BackupAge;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The JSON of a {@link Standing}. Every member is always there; its value is null if it is not known. */
record StandingReport(List<OfCluster> clusters, List<Expiry> expiries) {

    record Expiry(String what, String name, Instant until) {}

    static StandingReport of(Standing standing) {
        return new StandingReport(
                standing.clusters().stream()
                        .map(cluster -> OfCluster.of(
                                standing,
                                cluster,
                                ClusterHints.of(
                                        null,
                                        cluster.name(),
                                        standing.clusters().size())))
                        .toList(),
                standing.expiries().stream()
                        .map(one -> new Expiry(one.what(), one.name(), one.until()))
                        .toList());
    }

    record OfCluster(
            String name,
            OfWal wal,
            Map<String, Long> failures,
            long fetchedFiles,
            @Nullable OfSchedule schedule,
            Map<String, OfSchedule> jobs,
            long backupMaxAgeSeconds,
            List<OfRepository> repositories,
            List<Finding.Shown> findings) {
        static OfCluster of(Standing standing, Standing.Cluster one, ClusterHints hints) {
            Instant now = standing.at();
            Map<String, OfSchedule> jobs = new TreeMap<>();
            one.jobs().forEach(job -> jobs.put(job.command(), OfSchedule.of(job.schedule(), hints)));
            return new OfCluster(
                    one.name(),
                    OfWal.of(now, one.wal()),
                    new TreeMap<>(one.failures()),
                    one.fetched(),
                    part(one.schedule(), schedule -> OfSchedule.of(schedule, hints)),
                    jobs,
                    BackupAge.allowed(one.settings(), now).toSeconds(),
                    one.repositories().stream()
                            .map(repository -> OfRepository.of(repository, hints))
                            .toList(),
                    standing.findings(one).stream()
                            .map(finding -> finding.shown(hints))
                            .toList());
        }
    }

    record OfWal(
            @Nullable Long waitingFiles,
            @Nullable Long waitingBytes,
            @Nullable Long oldestWaitingSeconds,
            @Nullable Long diskFreeBytes,
            @Nullable Long diskSizeBytes,
            @Nullable Double writtenBytesPerSecond,
            @Nullable Long diskLastsSeconds,
            @Nullable String problem) {
        static OfWal of(Instant now, Standing.Wal wal) {
            WaitingWal waiting = part(wal.directory(), WalDirectory::waiting);
            return new OfWal(
                    part(waiting, WaitingWal::files),
                    part(waiting, WaitingWal::bytes),
                    part(
                            part(waiting, WaitingWal::oldest),
                            oldest -> Math.max(0, Duration.between(oldest, now).toSeconds())),
                    part(wal.directory(), WalDirectory::freeBytes),
                    part(wal.directory(), WalDirectory::sizeBytes),
                    wal.bytesPerSecond(),
                    wal.lasts().map(Duration::toSeconds).orElse(null),
                    wal.problem());
        }
    }

    record OfSchedule(
            @Nullable Instant next,
            @Nullable Instant runningSince,
            @Nullable Instant lastTaken,
            long taken,
            long failures,
            @Nullable Instant lastFailure,
            @Nullable String lastFailureMessage,
            @Json.IfPresent @Nullable Instant waitingSince) {
        static OfSchedule of(Standing.Schedule one, ClusterHints hints) {
            return new OfSchedule(
                    one.next(),
                    one.since(),
                    one.lastTaken(),
                    one.taken(),
                    one.failures(),
                    part(one.lastFailure(), Standing.Fault::at),
                    part(one.lastFailure(), fault -> hints.in(fault.message())),
                    one.waitingSince());
        }
    }

    record OfRepository(
            String name,
            boolean required,
            long archivedFiles,
            long archivedBytes,
            @Nullable Double archivedBytesPerSecond,
            @Nullable Instant lastArchived,
            Map<String, Long> errors,
            @Nullable String lastError,
            @Nullable String lastErrorKind,
            @Nullable Instant lastErrorTime,
            @Nullable Number backups,
            @Nullable Instant lastBackup,
            @Nullable Instant recoverableFrom,
            @Nullable Instant recoverableUntil,
            @Nullable Number gaps,
            @Nullable Number damagedObjects,
            @Nullable Long behindSegments,
            @Nullable Long freeBytes,
            @Nullable Instant surveyed,
            @Nullable String problem,
            @Nullable Rehearsal lastRehearsal,
            @Nullable String productionProblem) {
        static OfRepository of(Standing.Repository one, ClusterHints hints) {
            Standing.Fault error = one.lastError();
            RecoveryWindow span = one.span();
            return new OfRepository(
                    one.name(),
                    one.requirement() == Requirement.REQUIRED,
                    one.files(),
                    one.bytes(),
                    one.bytesPerSecond(),
                    one.lastArchived(),
                    new TreeMap<>(one.errors()),
                    part(error, Standing.Fault::message),
                    part(error, Standing.Fault::kind),
                    part(error, Standing.Fault::at),
                    part(span, RecoveryWindow::backups),
                    part(span, RecoveryWindow::lastBackup),
                    part(span, RecoveryWindow::from),
                    part(span, RecoveryWindow::until),
                    part(span, RecoveryWindow::gaps),
                    part(span, RecoveryWindow::damagedObjects),
                    part(span, known -> one.behind()),
                    one.freeBytes() < 0 ? null : one.freeBytes(),
                    one.surveyed(),
                    part(one.problem(), hints::in),
                    part(one.rehearsals(), Rehearsals::last),
                    part(one.production().problem().orElse(one.doubt()), hints::in));
        }
    }

    private static <T, R> @Nullable R part(@Nullable T whole, Function<T, @Nullable R> part) {
        return whole == null ? null : part.apply(whole);
    }
}
