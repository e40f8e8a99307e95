package io.tidemark.pipeline.daemon.notify;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Groups the findings of one cluster into the problems that receivers hear of, and says how long each must last first. */
record Symptoms(Standing.Cluster cluster, Instant now, Duration patience, Set<Standing.Fault> ofOutages) {
    private static final String ARCHIVING = "archiving";

    /** @param ofOutages the failures of jobs that earlier calls have put down to an outage of a store; this call updates them */
    static List<Symptom> of(
            Standing standing, Duration patience, Function<String, ClusterHints> hints, Set<Standing.Fault> ofOutages) {
        ofOutages.retainAll(
                standing.clusters().stream().flatMap(Symptoms::failuresOfJobs).toList());
        List<Symptom> found = new ArrayList<>();
        for (Standing.Cluster cluster : standing.clusters()) {
            for (Symptom one :
                    new Symptoms(cluster, standing.at(), patience, ofOutages).of(standing.findings(cluster))) {
                found.add(
                        one.key().startsWith("certificate/")
                                ? one
                                : new Symptom(
                                        cluster.name() + "/" + one.key(),
                                        "cluster " + cluster.name() + ": " + one.subject(),
                                        one.state(),
                                        hints.apply(cluster.name()).in(one.detail()),
                                        one.at(),
                                        one.patience()));
            }
        }
        return found;
    }

    private static Stream<Standing.Fault> failuresOfJobs(Standing.Cluster cluster) {
        return cluster.allJobs().stream()
                .flatMap(job -> Stream.ofNullable(job.schedule().lastFailure()));
    }

    private List<Symptom> of(List<Finding> findings) {
        Map<String, List<Finding>> groups =
                findings.stream().collect(Collectors.groupingBy(this::key, TreeMap::new, Collectors.toList()));
        List<Symptom> all = new ArrayList<>(List.of(archiving(requireNonNull(groups.remove(ARCHIVING)))));
        cluster.allJobs().forEach(job -> all.add(job(job, groups.remove("job/" + job.command()))));
        groups.forEach((key, group) -> {
            // What the cluster no longer has, such as an objective, is left out. Its problem then ends as unwatched.
            if (group.stream()
                    .anyMatch(one ->
                            one.verdict() != Verdict.SKIPPED || !one.subject().isEmpty())) {
                all.add(symptom(key, group));
            }
        });
        return all;
    }

    /** Waiting WAL and a required repository that fails are one problem, so that an outage gives one message. */
    private String key(Finding finding) {
        String subject = finding.subject().isEmpty() ? "" : "/" + finding.subject();
        return switch (requireNonNull(finding.concern())) {
            case WAL_WAITS, PG_WAL_UNREADABLE -> ARCHIVING;
            case REPOSITORY_UNREADABLE, REPOSITORY_REFUSES ->
                cluster.repositories().stream()
                                .anyMatch(one -> one.name().equals(finding.subject())
                                        && one.requirement() == Requirement.REQUIRED)
                        ? ARCHIVING
                        : "repository" + subject;
            case ARCHIVER_OFF -> "archiver";
            case JOB_FAILED -> "job" + subject;
            case CERTIFICATE_EXPIRES -> "certificate" + subject;
            case REPOSITORY_DAMAGED, WAL_MISSING -> "damage" + subject;
            case NO_BACKUP, BACKUP_OLD -> "backup-age" + subject;
            default -> finding.name() + subject;
        };
    }

    /** A new cluster has an hour for its first backup. */
    private Duration patience(Concern concern) {
        return switch (concern) {
            case NO_BACKUP, BACKUP_OLD, RTO_MISSED, REHEARSAL_OLD -> Duration.ofHours(1);
            case REPOSITORY_DAMAGED,
                    WAL_MISSING,
                    WAL_GIVEN_UP,
                    PROMOTION_WAITS,
                    CERTIFICATE_EXPIRES,
                    REHEARSAL_FAILED,
                    RPO_MISSED -> Duration.ZERO;
            case KEY_UNAVAILABLE, RECEIVER_STOPPED -> Collections.min(List.of(patience, Duration.ofMinutes(2)));
            default -> patience;
        };
    }

    private Symptom symptom(String key, List<Finding> group) {
        Finding worst = Collections.max(group, Comparator.comparing(Finding::verdict));
        Concern concern = requireNonNull(worst.concern());
        Symptom symptom =
                Symptom.unknown(key, (worst.subject().isEmpty() ? "" : worst.subject() + ": ") + concern.sentence());
        // An idle server gives a repository nothing to refuse.
        boolean works = group.stream()
                .allMatch(one -> one.verdict() == Verdict.OK
                        || one.concern() == Concern.REPOSITORY_REFUSES
                                && cluster.repositories().stream().allMatch(repository -> repository.behind() == 0));
        return worst.needsAPerson()
                ? symptom.bad(detail(group.stream().filter(Finding::needsAPerson)), now, patience(concern))
                : works ? symptom.good(now) : symptom;
    }

    private static String detail(Stream<Finding> findings) {
        return findings.map(one -> one.text() + " [" + one.name() + "]\nHINT: "
                        + Objects.requireNonNullElse(
                                one.hint(),
                                "run " + requireNonNull(one.concern()).command(one.subject())))
                .collect(Collectors.joining("\n"));
    }

    /** The jobs that fail during an outage of a store are part of it. */
    private Symptom archiving(List<Finding> group) {
        long waited = group.stream()
                .mapToLong(one -> one.figures().getOrDefault("oldestWaitingSeconds", 0L))
                .sum();
        boolean stuck = waited >= patience.toSeconds();
        Set<Concern> bad = group.stream()
                .filter(Finding::needsAPerson)
                .map(one -> requireNonNull(one.concern()))
                .collect(Collectors.toSet());
        boolean isAway = bad.contains(Concern.REPOSITORY_UNREADABLE);
        List<Standing.Fault> jobs = failuresOfJobs(cluster)
                .filter(fault -> isAway && Set.of("store", "deadline").contains(fault.kind()))
                .toList();
        ofOutages.addAll(jobs);
        Symptom archiving = Symptom.unknown(ARCHIVING, "archiving is stuck");
        if (stuck || isAway || bad.contains(Concern.PG_WAL_UNREADABLE)) {
            return archiving.bad(
                    detail(group.stream()
                                    .filter(one -> one.needsAPerson() || stuck && one.concern() == Concern.WAL_WAITS))
                            + jobs.stream()
                                    .map(fault -> "\nA scheduled job has failed: " + fault.message())
                                    .collect(Collectors.joining()),
                    now,
                    stuck || !jobs.isEmpty() ? Duration.ZERO : patience);
        }
        boolean isKnown = group.stream()
                .noneMatch(one -> one.verdict() == Verdict.SKIPPED
                        && (one.concern() == Concern.REPOSITORY_UNREADABLE
                                || one.concern() == Concern.WAL_WAITS
                                        && cluster.settings().dataDirectory() != null));
        // The margin keeps an archiver that barely keeps up from beginning and ending a problem again and again.
        return isKnown && waited <= patience.toSeconds() / 2 ? archiving.good(now) : archiving;
    }

    /** A job that has not run since the start is good as of the last good result in a repository, also from a person or another node. */
    private Symptom job(Standing.Job job, @Nullable List<Finding> group) {
        Symptom symptom = Symptom.unknown("job/" + job.command(), "the scheduled " + job.noun() + " has failed");
        Standing.Fault failure = job.schedule().lastFailure();
        if (group != null) {
            return failure == null
                    ? symptom.good(now)
                    : ofOutages.contains(failure)
                            ? symptom
                            : symptom.bad(detail(group.stream()), failure.at(), Duration.ZERO);
        }
        return cluster.repositories().stream()
                .flatMap(one -> switch (job.command()) {
                    case "backup" -> Optional.ofNullable(one.span()).map(RecoveryWindow::lastBackup).stream();
                    case "rehearse" ->
                        Optional.ofNullable(one.rehearsals())
                                .map(Rehearsals::lastPassed)
                                .map(Rehearsal::finished)
                                .stream();
                    default -> Stream.<Instant>empty();
                })
                .max(Instant::compareTo)
                .map(symptom::good)
                .orElse(symptom);
    }
}
