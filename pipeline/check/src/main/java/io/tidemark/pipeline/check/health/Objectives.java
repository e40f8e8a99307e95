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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges a cluster by its stated RPO and RTO, and by how long ago a restore was rehearsed. */
record Objectives(Observation seen, Findings found) {
    private static final Duration WITHOUT_SCHEDULE = Duration.ofDays(35);

    /** With fewer bytes, the time is mostly that of starting programs, and says nothing about the speed. */
    private static final long TELLING_BYTES = 256L << 20;

    /** The speed that is assumed then, unless the rehearsal was faster: 16 MiB a second. */
    private static final double MILLIS_PER_BYTE = 1000.0 / (16 << 20);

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

    private void judgeRto(Duration rto, List<Outlook> read) {
        String objective = "the RTO of " + WaitingWal.time(rto);
        Duration best = read.stream()
                .flatMap(one -> estimate(one).stream())
                .min(Duration::compareTo)
                .orElse(null);
        if (best == null) {
            found.warn(
                    Concern.RTO_MISSED,
                    objective + " is not proved: that takes a backup, and a passed rehearsal of all databases",
                    "run `tidemark rehearse`");
        } else if (best.compareTo(rto) > 0) {
            found.warn(
                    Concern.RTO_MISSED,
                    objective + " is missed: a restore would take about " + WaitingWal.time(best),
                    "`tidemark backup` shortens the replay; `tidemark rehearse` measures the time again");
        } else {
            found.ok(Concern.RTO_MISSED, objective + " is met: a restore would take about " + WaitingWal.time(best));
        }
    }

    /** Returns the time of the last rehearsal that has passed, with today's files and WAL in place of its own. */
    private static Optional<Duration> estimate(Outlook outlook) {
        Rehearsal passed = outlook.rehearsals().lastPassed();
        Rehearsal.Measured measured = passed == null || !passed.databases().isEmpty() ? null : passed.measured();
        RecoveryWindow window = outlook.window();
        if (measured == null || window == null || window.replay() == null) {
            return Optional.empty();
        }
        long more = window.replay().segments()
                        * requireNonNull(window.segmentSize()).bytes()
                - measured.walBytes();
        long grown = outlook.production().among(outlook.systems()).stream()
                .flatMap(system -> system.keptBackups().stream()
                        .limit(1)
                        .flatMap(newest -> Stream.ofNullable(system.totals().get(newest.label()))))
                .mapToLong(totals -> Math.max(0, totals.bytes() - measured.fileBytes()))
                .sum();
        return Optional.of(Duration.ofMillis(measured.rtoMillis()
                + millis(more, measured.walBytes(), measured.replayMillis())
                + millis(grown, measured.fileBytes(), measured.fileMillis())));
    }

    private static long millis(long bytes, long measuredBytes, long measuredMillis) {
        double pace = (double) measuredMillis / Math.max(1, measuredBytes);
        return (long) (bytes * (measuredBytes < TELLING_BYTES ? Math.min(pace, MILLIS_PER_BYTE) : pace));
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
