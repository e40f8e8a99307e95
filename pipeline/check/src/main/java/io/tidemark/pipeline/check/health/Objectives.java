package io.tidemark.pipeline.check.health;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges a cluster by its stated RPO and RTO, and by how long ago a restore was rehearsed. */
record Objectives(Observation seen, Findings found) {
    private static final Duration WITHOUT_SCHEDULE = Duration.ofDays(35);

    void judge() {
        Optional.ofNullable(seen.cluster().check().rpo()).ifPresent(this::judgeRpo);
        List<Outlook> read = seen.repositories().stream()
                .flatMap(one -> Stream.ofNullable(one.outlook()))
                .toList();
        if (!read.isEmpty()) {
            Optional.ofNullable(seen.cluster().check().rto()).ifPresent(rto -> judgeRto(rto, read));
        }
        read.stream()
                .flatMap(one -> Stream.ofNullable(one.rehearsals().last()))
                .map(Rehearsal::finished)
                .max(Instant::compareTo)
                .ifPresent(this::judgeRehearsal);
    }

    private void judgeRpo(Duration rpo) {
        Observation.Unstored unstored = seen.unstored();
        String objective = "the RPO of " + WaitingWal.time(rpo);
        if (unstored == null || unstored.unknown() != null) {
            found.add(
                    Concern.RPO_MISSED,
                    unstored == null
                            ? Finding.skipped(
                                    Concern.RPO_MISSED.probe(), objective + " can be judged only on the primary's host")
                            : Finding.skipped(
                                    Concern.RPO_MISSED.probe(),
                                    objective + " cannot be judged: " + unstored.unknown(),
                                    "run `tidemark check` as the server's operating system user"));
        } else if (unstored.age().compareTo(rpo) > 0) {
            found.warn(
                    Concern.RPO_MISSED,
                    objective + " is missed: no required repository has the commits of the last "
                            + WaitingWal.time(unstored.age()),
                    "if archiving works, lower archive_timeout, or stream the WAL with `tidemark receive`");
        } else {
            found.ok(Concern.RPO_MISSED, objective + " is met");
        }
    }

    /** One way to recover from one repository, with what it has to replay today. */
    private record Recovery(RecoveryTime estimate, RecoveryWindow window) {

        long segmentBytes() {
            return requireNonNull(window.segmentSize()).bytes();
        }

        Duration time() {
            return estimate.with(requireNonNull(window.replay()).segments() * segmentBytes());
        }

        /** Returns the time right after a backup, which needs a segment itself. */
        Duration least() {
            return estimate.with(segmentBytes());
        }

        String takes(Duration time) {
            return (estimate.way() == RecoveryTime.Way.INSTANT ? "a restore with --instant" : "a restore")
                    + " would take about " + WaitingWal.time(time);
        }
    }

    private void judgeRto(Duration rto, List<Outlook> read) {
        String objective = "the RTO of " + WaitingWal.time(rto);
        List<Recovery> all = read.stream()
                .flatMap(one -> RecoveryTime.of(one, seen.quickest()).stream()
                        .map(estimate -> new Recovery(estimate, requireNonNull(one.window()))))
                .toList();
        if (all.isEmpty()) {
            found.warn(
                    Concern.RTO_MISSED,
                    objective + " is not proved: that takes a backup, and a passed rehearsal of all databases",
                    "run `tidemark rehearse`");
            return;
        }
        Recovery best = Collections.min(all, Comparator.comparing(Recovery::time));
        Recovery afterABackup = Collections.min(all, Comparator.comparing(Recovery::least));
        if (best.time().compareTo(rto) <= 0) {
            found.ok(Concern.RTO_MISSED, objective + " is met: " + best.takes(best.time()));
        } else if (afterABackup.least().compareTo(rto) > 0) {
            found.warn(
                    Concern.RTO_MISSED,
                    objective + " is missed by the files alone: even right after a backup, "
                            + afterABackup.takes(afterABackup.least()),
                    "no extra backup can meet it. Keep a standby, or a nearer repository; `tidemark rehearse` measures the time again");
        } else {
            found.warn(
                    Concern.RTO_MISSED,
                    objective + " is missed: " + best.takes(best.time()),
                    "`tidemark backup` shortens the replay. The service on the primary does that by itself, for as much of the time as cluster."
                            + seen.cluster().name() + ".objectives.extra-backups-percent allows");
        }
    }

    /** With a schedule, a whole turn may be missed. */
    private void judgeRehearsal(Instant last) {
        CronExpression times = seen.cluster().schedule().jobs().get("rehearse");
        ZoneId zone = seen.cluster().zone();
        Instant due = times == null
                ? seen.now().minus(WITHOUT_SCHEDULE)
                : times.last(times.last(LocalDateTime.ofInstant(seen.now(), zone))
                                .minusMinutes(1))
                        .atZone(zone)
                        .toInstant();
        if (last.isBefore(due)) {
            found.warn(
                    Concern.REHEARSAL_OLD,
                    "the last rehearsal was " + WaitingWal.time(Duration.between(last, seen.now())) + " ago",
                    "run `tidemark rehearse`");
        }
        found.otherwise(Verdict.OK, Concern.REHEARSAL_OLD);
    }
}
