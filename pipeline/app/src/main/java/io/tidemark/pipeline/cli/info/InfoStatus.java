package io.tidemark.pipeline.cli.info;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The lines that {@code info} begins with: the status with the recovery window, and the findings. */
record InfoStatus(String cluster, List<Answer<Contents>> answers, List<Finding> findings, Instant now) {

    /** The long form has nothing more about these. */
    private static final Set<Concern> BRIEF = Set.of(Concern.WAL_OLD, Concern.BACKUP_OLD, Concern.REPOSITORY_FULL);

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(cluster + ": " + Finding.status(findings)
                + outlooks()
                        .flatMap(one -> Stream.ofNullable(one.window()))
                        .filter(one -> one.until() != null)
                        .max(Comparator.comparing(one -> requireNonNull(one.until())))
                        .map(this::recoverable)
                        .orElse(""));
        for (Finding one : findings) {
            if (one.needsAPerson() || one.leavesDoubt()) {
                lines.add(one.verdict() + "  " + Printable.of(one.text()) + " [" + one.name() + "]");
                Optional.ofNullable(one.hint()).ifPresent(hint -> lines.add("      HINT: " + Printable.of(hint)));
            }
        }
        boolean sawWal = findings.stream()
                .anyMatch(one -> one.concern() == Concern.WAL_WAITS && one.verdict() != Verdict.SKIPPED);
        lines.add("SKIPPED  " + (sawWal ? "" : "pg_wal, ")
                + "the server and the key servers: `tidemark check` asks them");
        return lines;
    }

    private Stream<Outlook> outlooks() {
        return answers.stream().flatMap(one -> Stream.ofNullable(one.result())).map(Contents::outlook);
    }

    private String recoverable(RecoveryWindow window) {
        Instant until = requireNonNull(window.until());
        return (window.unexamined() > 0 ? ", at best" : ",") + " recoverable " + window(window)
                + (until.isAfter(now) ? "" : " (" + WaitingWal.time(Duration.between(until, now)) + " ago)");
    }

    /** Returns whether only the long form shows all that is unusual. */
    boolean needsDetails() {
        return findings.stream()
                        .anyMatch(
                                one -> one.needsAPerson() && !one.subject().isEmpty() && !BRIEF.contains(one.concern()))
                || outlooks()
                        .anyMatch(one -> !one.timelines().abandoned().isEmpty()
                                || one.systems().stream()
                                                .filter(system -> !system.isEmpty())
                                                .count()
                                        != 1);
    }

    /** Returns the recovery window, which must be known. Its beginning is rounded up and its end down, so that a restore accepts both. */
    static String window(RecoveryWindow moments) {
        Instant until = requireNonNull(moments.until());
        Instant first = RecoveryWindow.firstSecond(requireNonNull(moments.from()), until);
        boolean hasWholeSecond = first.getNano() == 0;
        return hasWholeSecond
                ? "from " + HostTime.spaced(first) + " to " + HostTime.spaced(until)
                : "to " + HostTime.exact(until);
    }
}
