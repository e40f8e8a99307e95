package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.failure.ClusterHints;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges the state of the service. It calls a thing good only on evidence: a service that has just started knows nothing, and must not announce the end of a problem. */
final class Symptoms {
    /** The alerts in deploy/monitoring/alerts.yaml use the same two limits. */
    private static final Duration CERTIFICATE = Duration.ofDays(14);

    private static final Duration CERTIFICATE_OF_PG_TDE = Duration.ofDays(30);
    /** A new cluster has this long for its first backup. */
    private static final Duration FOR_A_BACKUP = Duration.ofHours(1);

    private final Instant now;
    private final Duration patience;
    private final Set<Standing.Fault> ofOutages;
    private final List<Symptom> all = new ArrayList<>();

    private Symptoms(Instant now, Duration patience, Set<Standing.Fault> ofOutages) {
        this.ofOutages = ofOutages;
        this.now = now;
        this.patience = patience;
    }

    /**
     * @param isLocal says whether a cluster's data directory is configured
     * @param ofOutages the failures of jobs that earlier calls have put down to an outage of a store; this call updates them
     */
    static List<Symptom> of(
            Standing standing,
            Duration patience,
            Predicate<String> isLocal,
            Function<String, ClusterHints> hints,
            Set<Standing.Fault> ofOutages) {
        ofOutages.retainAll(
                standing.clusters().stream().flatMap(Symptoms::failuresOfJobs).toList());
        List<Symptom> found = new ArrayList<>();
        for (Standing.Cluster cluster : standing.clusters()) {
            Symptoms symptoms = new Symptoms(standing.at(), patience, ofOutages);
            symptoms.addArchiving(cluster, isLocal.test(cluster.name()) ? cluster.wal() : null);
            symptoms.addJobs(cluster);
            cluster.repositories().forEach(repository -> symptoms.addRepository(cluster, repository));
            for (Symptom one : symptoms.all) {
                found.add(new Symptom(
                        cluster.name() + "/" + one.key(),
                        "cluster " + cluster.name() + ": " + one.subject(),
                        one.state(),
                        hints.apply(cluster.name()).in(one.detail()),
                        one.at(),
                        one.patience()));
            }
        }
        // Vault's tokens are meant to expire soon, and to be renewed.
        standing.expiries().stream()
                .filter(expiry -> !expiry.what().equals("token"))
                .forEach(expiry -> found.add(certificate(expiry, standing.at())));
        return found;
    }

    private static Stream<Standing.Fault> failuresOfJobs(Standing.Cluster cluster) {
        return Stream.concat(
                        Stream.ofNullable(cluster.schedule()),
                        cluster.jobs().stream().map(Standing.Job::schedule))
                .flatMap(schedule -> Stream.ofNullable(schedule.lastFailure()));
    }

    /** Waiting WAL, a required repository that fails, and the jobs that fail with it are one problem, so that an outage gives one message. */
    private void addArchiving(Standing.Cluster cluster, Standing.@Nullable Wal wal) {
        List<String> reasons = new ArrayList<>();
        WalDirectory directory = wal == null ? null : wal.directory();
        Duration waited =
                directory == null ? Duration.ZERO : directory.waiting().age(now);
        boolean stuck = directory != null && waited.compareTo(patience) >= 0;
        if (directory != null && stuck) {
            reasons.add(directory.waiting().words(now));
        }
        if (wal != null && wal.problem() != null) {
            reasons.add("pg_wal cannot be read: " + wal.problem());
        }
        List<Standing.Repository> required = cluster.repositories().stream()
                .filter(one -> one.requirement() == Requirement.REQUIRED)
                .toList();
        boolean failing = !reasons.isEmpty() || required.stream().anyMatch(one -> one.problem() != null);
        required.forEach(
                one -> failure(one).ifPresent(why -> reasons.add("repository \"" + one.name() + "\": " + why)));
        List<Standing.Fault> jobs = required.stream().anyMatch(one -> one.problem() != null)
                ? failuresOfJobs(cluster)
                        .filter(fault ->
                                fault.kind().equals("store") || fault.kind().equals("deadline"))
                        .toList()
                : List.of();
        ofOutages.addAll(jobs);
        jobs.forEach(fault -> reasons.add("A scheduled job has failed: " + fault.message()));
        // The margin keeps an archiver that barely keeps up from beginning and ending a problem again and again.
        boolean works = (wal == null || directory != null)
                && waited.toMillis() <= patience.toMillis() / 2
                && required.stream().allMatch(one -> one.surveyed() != null);
        Symptom archiving = Symptom.unknown("archiving", "archiving is stuck");
        all.add(
                failing
                        ? archiving.bad(
                                String.join("\n", reasons) + "\n`tidemark check` says what to do.",
                                now,
                                stuck || !jobs.isEmpty() ? Duration.ZERO : patience)
                        : works ? archiving.good(now) : archiving);

        if (directory != null && directory.archiver() != ArchiverProcess.UNKNOWN) {
            Symptom archiver = Symptom.unknown("archiver", "the primary does not archive");
            all.add(
                    directory.archiver() == ArchiverProcess.RUNS
                            ? archiver.good(now)
                            : archiver.bad(
                                    "archive_mode is off, so new commits cannot be restored.\n`tidemark check` names the settings.",
                                    now,
                                    patience));
        }
    }

    private static Optional<String> failure(Standing.Repository repository) {
        Standing.Fault error = repository.lastError();
        Instant archived = repository.lastArchived();
        return error != null && (archived == null || error.at().isAfter(archived))
                ? Optional.of(error.message())
                : Optional.ofNullable(repository.problem());
    }

    private void addJobs(Standing.Cluster cluster) {
        if (cluster.schedule() != null) {
            addJob(
                    "backup",
                    "backup",
                    cluster.schedule(),
                    newest(
                            cluster,
                            one -> one.span() == null ? null : one.span().lastBackup()));
        }
        Instant rehearsed = newest(
                cluster,
                one -> one.rehearsals() == null || one.rehearsals().lastPassed() == null
                        ? null
                        : one.rehearsals().lastPassed().finished());
        cluster.jobs()
                .forEach(job -> addJob(
                        job.command(),
                        job.noun(),
                        job.schedule(),
                        job.command().equals("rehearse") ? rehearsed : null));
    }

    private static @Nullable Instant newest(
            Standing.Cluster cluster, Function<Standing.Repository, @Nullable Instant> time) {
        return cluster.repositories().stream()
                .flatMap(one -> Stream.ofNullable(time.apply(one)))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** @param done when the repositories last got a good result of this kind, also from a person or another node; null if that is not known */
    private void addJob(String command, String noun, Standing.Schedule schedule, @Nullable Instant done) {
        Symptom job = Symptom.unknown("job/" + command, "the scheduled " + noun + " has failed");
        Standing.Fault failure = schedule.lastFailure();
        if (failure != null && ofOutages.contains(failure)) {
            // The service tries the job again. If it fails after the outage too, that is a problem of its own.
            all.add(job);
        } else if (failure != null) {
            all.add(job.bad(
                    failure.message() + "\n`tidemark daemon status` has the details.", failure.at(), Duration.ZERO));
        } else if (schedule.taken() + schedule.failures() > 0) {
            all.add(job.good(now));
        } else {
            all.add(done == null ? job : job.good(done));
        }
    }

    private void addRepository(Standing.Cluster cluster, Standing.Repository repository) {
        String name = "repository \"" + repository.name() + "\"";
        boolean known = repository.surveyed() != null && repository.problem() == null;
        if (repository.requirement() != Requirement.REQUIRED) {
            Symptom optional = Symptom.unknown("repository/" + repository.name(), "the optional " + name + " fails");
            boolean works = known && (repository.lastArchived() != null || repository.behind() == 0);
            all.add(failure(repository)
                    .map(why -> optional.bad(why + "\n`tidemark check` says what to do.", now, patience))
                    .orElse(works ? optional.good(now) : optional));
        }
        RecoveryWindow span = repository.span();
        Symptom damage = Symptom.unknown("damage/" + repository.name(), name + " is damaged");
        if (known && span != null) {
            damage = span.damagedObjects() == 0 && span.gaps() == 0
                    ? damage.good(now)
                    : damage.bad(
                            "Damaged objects: " + span.damagedObjects() + ". Gaps in the WAL: " + span.gaps()
                                    + ".\nRun `tidemark backup` now. `tidemark verify` says what is lost.",
                            now,
                            Duration.ZERO);
        }
        all.add(damage);

        Symptom age = Symptom.unknown("backup-age/" + repository.name(), name + " has no recent backup");
        Instant last = span == null ? null : span.lastBackup();
        if (known) {
            age = last != null && !last.plus(cluster.allowedBackupAge()).isBefore(now)
                    ? age.good(now)
                    : age.bad(
                            (last == null
                                            ? "It has no backup from which a restore could begin."
                                            : "The newest backup is " + WaitingWal.time(Duration.between(last, now))
                                                    + " old.")
                                    + "\nRun `tidemark backup`.",
                            now,
                            FOR_A_BACKUP);
        }
        all.add(age);
    }

    private static Symptom certificate(Standing.Expiry expiry, Instant now) {
        Symptom certificate = Symptom.unknown(
                "certificate/" + expiry.name() + "/" + expiry.what(),
                "the " + expiry.what() + " of " + expiry.name() + " expires");
        Duration left = Duration.between(now, expiry.until());
        if (left.compareTo(expiry.what().startsWith("pg_tde ") ? CERTIFICATE_OF_PG_TDE : CERTIFICATE) >= 0) {
            return certificate.good(now);
        }
        return certificate.bad(
                (left.isNegative() ? "It has expired at " : "It expires in " + WaitingWal.time(left) + ", at ")
                        + expiry.until() + ".\nRenew it; `tidemark check` names its place.",
                now,
                Duration.ZERO);
    }
}
