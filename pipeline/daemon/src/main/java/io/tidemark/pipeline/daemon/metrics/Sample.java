package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.check.health.BackupAge;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of one figure for one set of labels.
 *
 * @param labels the values of the labels, in the figure's order
 */
record Sample(Figure figure, List<String> labels, double value) {

    /**
     * These kinds are shown from the start with 0. If a counter appeared only with its first error, Prometheus could not see
     * that it has grown.
     */
    private static final Set<String> USUAL_KINDS =
            Set.of("store", "deadline", "keys", "integrity", FailureWord.SKIPPED);

    Sample {
        labels = List.copyOf(labels);
        if (labels.size() != figure.labels().size()) {
            throw new IllegalArgumentException(figure.title() + " has the labels " + figure.labels());
        }
    }

    /** Returns all values that are known, and leaves out the others. */
    static List<Sample> of(Standing standing) {
        Samples samples = new Samples();
        samples.add(Figure.PROCESS_START, standing.started());
        samples.unlessNegative(Figure.PROCESS_MEMORY, standing.memoryBytes());
        for (Standing.Cluster cluster : standing.clusters()) {
            ofWal(samples, standing.at(), cluster);
            kinds(cluster.failures().keySet())
                    .forEach(kind -> samples.add(
                            Figure.FAILURES, cluster.failures().getOrDefault(kind, 0L), cluster.name(), kind));
            if (cluster.receiver() != Standing.Receiver.NONE) {
                samples.add(
                        Figure.RECEIVING, cluster.receiver() == Standing.Receiver.STREAMING ? 1 : 0, cluster.name());
            }
            samples.add(Figure.FETCHED, cluster.fetched(), cluster.name());
            ofSchedule(samples, cluster.name(), cluster.schedule());
            cluster.jobs().forEach(job -> ofJob(samples, cluster.name(), job));
            samples.add(
                    Figure.BACKUP_MAX_AGE,
                    BackupAge.allowed(cluster.settings(), standing.at()).toSeconds(),
                    cluster.name());
            standing.findings(cluster).stream()
                    .collect(Collectors.toMap(
                            one -> List.of(cluster.name(), one.name(), one.subject()),
                            Finding::verdict,
                            BinaryOperator.maxBy(Verdict::compareTo)))
                    .forEach((labels, worst) -> samples.all.add(new Sample(Figure.FINDING, labels, severity(worst))));
            cluster.repositories().forEach(repository -> ofRepository(samples, cluster.name(), repository));
        }
        standing.expiries().forEach(expiry -> samples.add(Figure.EXPIRY, expiry.until(), expiry.what(), expiry.name()));
        return samples.all;
    }

    private static int severity(Verdict verdict) {
        return switch (verdict) {
            case SKIPPED -> -1;
            case OK -> 0;
            case WARN -> 1;
            case FAIL -> 2;
        };
    }

    private static Set<String> kinds(Set<String> seen) {
        Set<String> kinds = new TreeSet<>(USUAL_KINDS);
        kinds.addAll(seen);
        return kinds;
    }

    private static void ofWal(Samples samples, Instant now, Standing.Cluster cluster) {
        String name = cluster.name();
        Standing.Wal wal = cluster.wal();
        samples.add(Figure.WAL_READABLE, wal.problem() == null ? 1 : 0, name);
        WalDirectory directory = wal.directory();
        if (directory == null) {
            return;
        }
        if (directory.archiver() != ArchiverProcess.UNKNOWN && wal.problem() == null) {
            samples.add(Figure.WAL_ARCHIVER, directory.archiver() == ArchiverProcess.RUNS ? 1 : 0, name);
        }
        Instant oldest = directory.waiting().oldest();
        samples.add(Figure.WAL_WAITING, directory.waiting().files(), name);
        samples.add(Figure.WAL_WAITING_BYTES, directory.waiting().bytes(), name);
        samples.add(Figure.WAL_OLDEST, oldest == null ? 0 : Math.max(0, seconds(now) - seconds(oldest)), name);
        samples.add(Figure.WAL_WRITTEN, wal.writtenBytes(), name);
        samples.add(Figure.WAL_FREE, directory.freeBytes(), name);
        samples.add(Figure.WAL_SIZE, directory.sizeBytes(), name);
        new TreeMap<>(directory.slots()).forEach((slot, bytes) -> samples.add(Figure.WAL_SLOT, bytes, name, slot));
        wal.lasts().ifPresent(time -> samples.add(Figure.WAL_LASTS, time.toSeconds(), name));
    }

    private static void ofSchedule(Samples samples, String cluster, Standing.@Nullable Schedule schedule) {
        if (schedule == null) {
            return;
        }
        samples.add(Figure.SCHEDULE_NEXT, schedule.next(), cluster);
        samples.add(Figure.SCHEDULE_RUNNING, schedule.since() == null ? 0 : 1, cluster);
        samples.add(Figure.SCHEDULE_TAKEN, schedule.taken(), cluster);
        samples.add(Figure.SCHEDULE_FAILURES, schedule.failures(), cluster);
        samples.add(Figure.SCHEDULE_WAITING, schedule.waitingSince() == null ? 0 : 1, cluster);
        samples.add(
                Figure.SCHEDULE_GOOD,
                schedule.lastFailure() == null && schedule.waitingSince() == null ? 1 : 0,
                cluster);
    }

    private static void ofJob(Samples samples, String cluster, Standing.Job job) {
        Standing.Schedule schedule = job.schedule();
        samples.add(Figure.JOB_NEXT, schedule.next(), cluster, job.command());
        samples.add(Figure.JOB_EXPECTED, job.expectedSince(), cluster, job.command());
        samples.add(Figure.JOB_RUNNING, schedule.since() == null ? 0 : 1, cluster, job.command());
        samples.add(Figure.JOB_RUNS, schedule.taken(), cluster, job.command());
        samples.add(Figure.JOB_FAILURES, schedule.failures(), cluster, job.command());
        samples.add(Figure.JOB_GOOD, schedule.lastFailure() == null ? 1 : 0, cluster, job.command());
    }

    private static void ofRepository(Samples samples, String cluster, Standing.Repository repository) {
        String name = repository.name();
        samples.add(Figure.ARCHIVED_FILES, repository.files(), cluster, name);
        samples.add(Figure.ARCHIVED_BYTES, repository.bytes(), cluster, name);
        samples.add(Figure.LAST_SUCCESS, repository.lastArchived(), cluster, name);
        kinds(repository.errors().keySet())
                .forEach(kind ->
                        samples.add(Figure.ERRORS, repository.errors().getOrDefault(kind, 0L), cluster, name, kind));
        Standing.Fault error = repository.lastError();
        samples.add(Figure.LAST_ERROR, error == null ? null : error.at(), cluster, name);
        samples.unlessNegative(Figure.REPOSITORY_FREE, repository.freeBytes(), cluster, name);
        if (repository.rehearsals() != null) {
            ofRehearsals(samples, cluster, name, repository.rehearsals());
        }
        Instant surveyed = repository.surveyed();
        if (surveyed != null || repository.problem() != null) {
            samples.add(Figure.SURVEY_SUCCESS, repository.problem() == null ? 1 : 0, cluster, name);
        }
        samples.add(Figure.SURVEY_TIME, surveyed, cluster, name);
        if (surveyed != null) {
            ofSpan(samples, cluster, repository);
        }
    }

    private static void ofRehearsals(Samples samples, String cluster, String repository, Rehearsals rehearsals) {
        Rehearsal last = rehearsals.last();
        if (last != null) {
            samples.add(Figure.REHEARSAL_GOOD, last.passed() ? 1 : 0, cluster, repository);
            samples.add(Figure.REHEARSAL_LAST, last.finished(), cluster, repository);
        }
        Rehearsal passed = rehearsals.lastPassed();
        Rehearsal.Measured measured = passed == null ? null : passed.measured();
        if (passed != null && measured != null) {
            samples.add(Figure.REHEARSAL_PASSED, passed.finished(), cluster, repository);
            samples.add(Figure.REHEARSAL_RTO, measured.rtoMillis() / 1000.0, cluster, repository);
            Optional.ofNullable(measured.rpoMillis())
                    .ifPresent(millis -> samples.add(Figure.REHEARSAL_RPO, millis / 1000.0, cluster, repository));
        }
    }

    private static void ofSpan(Samples samples, String cluster, Standing.Repository repository) {
        String name = repository.name();
        var span = repository.span();
        samples.add(Figure.BACKUPS, span == null ? 0 : span.backups(), cluster, name);
        if (span != null) {
            samples.add(Figure.LAST_BACKUP, span.lastBackup(), cluster, name);
            samples.add(Figure.RECOVERABLE_FROM, span.from(), cluster, name);
            samples.add(Figure.RECOVERABLE_UNTIL, span.until(), cluster, name);
            samples.add(Figure.ARCHIVED_UNTIL, span.archived(), cluster, name);
            samples.add(Figure.IN_DOUBT, repository.doubt() == null ? 0 : 1, cluster, name);
            samples.add(Figure.GAPS, span.gaps(), cluster, name);
            samples.add(Figure.DAMAGED, span.damagedObjects(), cluster, name);
            samples.add(Figure.BEHIND, repository.behind(), cluster, name);
        }
    }

    private static double seconds(Instant time) {
        return time.toEpochMilli() / 1000.0;
    }

    private static final class Samples {
        private final List<Sample> all = new ArrayList<>();

        void add(Figure figure, double value, String... labels) {
            all.add(new Sample(figure, List.of(labels), value));
        }

        void add(Figure figure, @Nullable Instant time, String... labels) {
            if (time != null) {
                add(figure, seconds(time), labels);
            }
        }

        void unlessNegative(Figure figure, long value, String... labels) {
            if (value >= 0) {
                add(figure, value, labels);
            }
        }
    }
}
