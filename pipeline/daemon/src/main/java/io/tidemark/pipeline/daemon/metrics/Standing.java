package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.daemon.StatusReport;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of all clusters of this process at one moment. Both {@code tidemark daemon status} and {@code /metrics} show
 * exactly this.
 *
 * @param started when the process began to count
 * @param memoryBytes how much memory the process uses; -1 if this is not known
 * @param expiries certificates and tokens that will expire, as far as they are known
 * @param range what this process watches
 * @param refused when the process refused the configuration that is now in its files; null if it has not
 */
public record Standing(
        Instant at,
        Instant started,
        long memoryBytes,
        List<Cluster> clusters,
        List<Expiry> expiries,
        HostMetrics.Range range,
        @Nullable Instant refused)
        implements StatusReport.Status {
    public Standing {
        clusters = List.copyOf(clusters);
        expiries = List.copyOf(expiries);
    }

    /**
     * One cluster.
     *
     * @param failures how many files could not be archived at the first attempt, by kind of failure
     * @param fetched how many files PostgreSQL got from {@code archive-get}
     * @param schedule of its backups; null if it has none, or this process does not take backups
     * @param keys null if they were not asked for yet
     * @param unstored null if the RPO is not watched
     * @param sheet null if it is not known what the last recovery sheet names
     */
    public record Cluster(
            ClusterSettings settings,
            Wal wal,
            Map<String, Long> failures,
            long fetched,
            @Nullable Schedule schedule,
            List<Job> jobs,
            List<Repository> repositories,
            Receiver receiver,
            Observation.@Nullable Reported keys,
            Observation.@Nullable Unstored unstored,
            Observation.@Nullable Reported sheet,
            FirstBackup.State firstBackup,
            RecoveryTime.Way quickest) {
        public Cluster {
            failures = Map.copyOf(failures);
            jobs = List.copyOf(jobs);
            repositories = List.copyOf(repositories);
        }

        public String name() {
            return settings.name();
        }

        /** Returns the jobs, the backup included. */
        public List<Job> allJobs() {
            return Stream.concat(
                            Stream.ofNullable(schedule)
                                    .map(backups -> new Job("backup", "backup", backups, Instant.EPOCH)),
                            jobs.stream())
                    .toList();
        }

        /** Returns the rehearsals of a repository. A scheduled one that has failed is the last one, even before its record is read or if it has none. */
        Rehearsals rehearsals(Repository repository) {
            Rehearsals read = Objects.requireNonNullElse(repository.rehearsals(), Rehearsals.NONE);
            Rehearsal last = read.last();
            return jobs.stream()
                    .filter(job -> job.command().equals("rehearse"))
                    .flatMap(job -> Stream.ofNullable(job.schedule().lastFailure()))
                    .filter(fault ->
                            last == null || last.passed() && last.finished().isBefore(fault.at()))
                    .findFirst()
                    .map(fault -> new Rehearsals(
                            new Rehearsal(
                                    fault.at(),
                                    fault.at(),
                                    /* passed= */ false,
                                    "",
                                    "",
                                    List.of(),
                                    null,
                                    null,
                                    0,
                                    fault.message(),
                                    null),
                            read.lastPassed(),
                            read.at()))
                    .orElse(read);
        }
    }

    /** What the service's receiver of WAL does. */
    public enum Receiver {
        /** There is none, or it has no primary to stream from. */
        NONE,
        STREAMING,
        INTERRUPTED
    }

    /**
     * The directory {@code pg_wal}.
     *
     * @param directory null if it has not been read yet
     * @param problem why it cannot be read; null if it can
     * @param writtenBytes how much WAL the server has finished since the process began to count
     * @param bytesPerSecond how fast the server writes WAL; null until this is known
     * @param filling that of the same data directory; null if it has not been read yet
     */
    public record Wal(
            @Nullable WalDirectory directory,
            @Nullable String problem,
            long writtenBytes,
            @Nullable Double bytesPerSecond,
            @Nullable FillingStatus filling) {
        /**
         * Returns how long the disk would last if nothing were archived any more. Empty if the server writes nothing, or this
         * is not known.
         */
        Optional<Duration> lasts() {
            return directory == null || bytesPerSecond == null || bytesPerSecond <= 0
                    ? Optional.empty()
                    : Optional.of(Duration.ofSeconds((long) (directory.freeBytes() / bytesPerSecond)));
        }
    }

    /**
     * One repository of a cluster.
     *
     * @param files how many this process archived there
     * @param bytes their size: as in {@code pg_wal}, or, for an optional repository that copies from a required one, sealed
     * @param bytesPerSecond the recent speed; null until this is known
     * @param errors how often the repository did not take a file, by kind of failure
     * @param lastArchived when it last took a file; null if this is not known
     * @param lastError null if there was none
     * @param surveyed when its content was last examined; null for never
     * @param problem why its content could not be examined again; null if it could
     * @param outlook null if its content was never examined
     * @param behind how many newer segments another repository has
     * @param freeBytes on its disk; -1 for a bucket, or if it is not known
     * @param listed how old the outlook is; null if there is none
     */
    public record Repository(
            String name,
            Requirement requirement,
            long files,
            long bytes,
            @Nullable Double bytesPerSecond,
            Map<String, Long> errors,
            @Nullable Instant lastArchived,
            @Nullable Fault lastError,
            @Nullable Instant surveyed,
            @Nullable String problem,
            @Nullable Outlook outlook,
            long behind,
            long freeBytes,
            @Nullable Listed listed) {
        public Repository {
            errors = Map.copyOf(errors);
        }

        /** Returns the backups of production that have not expired, also those that do not lead to the newest moment. */
        int keptBackups() {
            RecoveryWindow span = span();
            return outlook == null || span == null
                    ? 0
                    : outlook.production()
                            .among(outlook.systems())
                            .map(system -> system.keptBackups().size())
                            .orElse(span.backups());
        }

        public @Nullable RecoveryWindow span() {
            return outlook == null ? null : outlook.window();
        }

        public @Nullable Rehearsals rehearsals() {
            return outlook == null ? null : outlook.rehearsals();
        }

        Production production() {
            return outlook == null ? Production.NONE : outlook.production();
        }

        @Nullable
        String doubt() {
            return outlook == null ? null : outlook.doubt();
        }

        /** An old outlook says nothing about a repository that cannot be read now. */
        public Observation.Repository observed() {
            return new Observation.Repository(
                    name,
                    requirement,
                    problem == null ? outlook : null,
                    problem == null ? null : new StoreFailed(problem),
                    freeBytes);
        }
    }

    /**
     * When the content of a repository was listed.
     *
     * @param records backups, rehearsals and damage. In a large repository they are listed less often than the WAL
     * @param hasChanged whether a command of this host has changed the repository since then
     */
    public record Listed(Instant wal, Instant records, boolean hasChanged) {}

    /**
     * The backups that this process takes by schedule.
     *
     * @param next when the next one is due
     * @param since when the running one started; null if none is running
     * @param lastTaken when one was last stored; null if there was none since the process began to count
     * @param taken how many were stored
     * @param failures how many failed
     * @param lastFailure null if the last one was good
     * @param waitingSince since when a run is due and is left to another node or process; null if none is
     */
    public record Schedule(
            @Nullable Instant next,
            @Nullable Instant since,
            @Nullable Instant lastTaken,
            long taken,
            long failures,
            @Nullable Fault lastFailure,
            @Nullable Instant waitingSince) {}

    /**
     * A scheduled job that is not a backup.
     *
     * @param command the command that does the same by hand
     * @param noun what messages call one run
     * @param expectedSince the scheduled time before the last one
     */
    public record Job(String command, String noun, Schedule schedule, Instant expectedSince) {}

    /** @param kind such as {@code store}; docs/reference/metrics.md lists the words */
    public record Fault(Instant at, String kind, String message) {
        public static Fault of(Instant at, Throwable failure) {
            return new Fault(at, FailureWord.of(failure), SystemWords.of(failure));
        }
    }

    /**
     * A certificate or token that archiving or restoring needs, and that will expire.
     *
     * @param role such as {@code client certificate}
     * @param provider the name of the provider or repository that needs it
     * @param cluster whose pg_tde has that provider; null if it is in Tidemark's configuration
     */
    public record Expiry(
            Kind kind,
            String role,
            String provider,
            @Nullable String cluster,
            Instant until) {
        public enum Kind {
            CERTIFICATE,
            TOKEN
        }

        public static Expiry certificate(String role, String provider, Instant until) {
            return new Expiry(Kind.CERTIFICATE, role, provider, null, until);
        }

        public static Expiry ofPgTde(String role, String cluster, String provider, Instant until) {
            return new Expiry(Kind.CERTIFICATE, role, provider, cluster, until);
        }

        public static Expiry token(String provider, Instant until) {
            return new Expiry(Kind.TOKEN, "token", provider, null, until);
        }

        public String what() {
            return cluster == null ? role : "pg_tde " + role;
        }

        public String name() {
            return cluster == null ? provider : cluster + "/" + provider;
        }
    }

    public List<Finding> findings(Cluster cluster) {
        return Health.of(ServiceObservation.of(this, cluster));
    }

    @Override
    public List<String> text() {
        return new StandingText(this).lines();
    }

    @Override
    public Place place() {
        return Place.VERDICT;
    }

    @Override
    public Record json() {
        return StandingReport.of(this);
    }
}
