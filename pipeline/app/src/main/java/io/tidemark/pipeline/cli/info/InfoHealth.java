package io.tidemark.pipeline.cli.info;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.recovery.BackupAge;
import io.tidemark.pipeline.check.server.ArchiverProbe;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.operation.report.Answer;
import io.tidemark.pipeline.engine.operation.report.InfoOperation.Contents;
import io.tidemark.pipeline.inspect.find.Recoverable;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides the status that {@code info} begins with, and whether the overview says enough. The limits for ages are those of {@code check}.
 * {@code info} does not ask the server, so it cannot tell an idle server from one that fails to archive.
 */
final class InfoHealth {

    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final ClusterSettings cluster;
    private final Instant now;
    private final List<String> problems = new ArrayList<>();
    private Verdict status = Verdict.OK;
    private boolean needsDetails;

    /** Of all repositories, the recovery window that ends last. */
    private @Nullable Recoverable furthest;

    /** @param lags returns how a repository lags behind the others */
    InfoHealth(
            ClusterSettings cluster,
            List<Answer<Contents>> answers,
            Function<Answer<Contents>, List<String>> lags,
            Instant now) {
        this.cluster = cluster;
        this.now = now;
        for (Answer<Contents> answer : answers) {
            String where = "repository \"" + answer.repository().name() + "\" ";
            Contents contents = answer.result();
            if (contents == null) {
                add(answer.repository().required() ? Verdict.FAIL : Verdict.WARN, where + "cannot be read");
                continue;
            }
            contents.info().systems().forEach(system -> judgeObjects(where, system));
            contents.production().warning().ifPresent(warning -> add(Verdict.WARN, warning));
            judgeWindow(where, contents);
            Rehearsal rehearsal = contents.rehearsals().last();
            warnIf(rehearsal != null && !rehearsal.passed(), where + "failed its last rehearsal");
            warnIf(!lags.apply(answer).isEmpty(), where + "lags behind another one");
            needsDetails |= contents.info().systems().stream()
                            .filter(system -> !system.isEmpty())
                            .count()
                    != 1;
        }
    }

    /** Returns whether only the long form shows all that is unusual. */
    boolean needsDetails() {
        return needsDetails;
    }

    /** Returns the status with the recovery window, and a line for each problem. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        Instant until = furthest == null ? null : furthest.until();
        lines.add(cluster.name() + ": " + status
                + (furthest == null || until == null
                        ? ""
                        : ", recoverable " + window(furthest)
                                + (until.isAfter(now)
                                        ? ""
                                        : " (" + WaitingWal.time(Duration.between(until, now)) + " ago)")));
        lines.addAll(problems);
        return lines;
    }

    /** Returns the recovery window, which must be known. Its beginning is rounded up and its end down, so that a restore accepts both. */
    static String window(Recoverable moments) {
        Instant until = requireNonNull(moments.until());
        Instant first = RecoveryWindow.firstSecond(requireNonNull(moments.from()), until);
        boolean hasWholeSecond = first.getNano() == 0;
        return hasWholeSecond ? "from " + time(first) + " to " + time(until) : "to " + until;
    }

    static String time(Instant time) {
        return SECONDS.format(time);
    }

    private void judgeObjects(String where, Inventory system) {
        if (!system.damage().isEmpty()
                || system.backups().stream().anyMatch(backup -> backup.state() == State.UNREADABLE)) {
            add(Verdict.FAIL, where + "has damaged objects: run `tidemark verify`");
        }
        List<Timeline> timelines = system.timelines();
        warnIf(system.rivals() > 0, where + "has conflicting WAL: run `tidemark check`");
        warnIf(
                timelines.stream().anyMatch(one -> !one.gaps().isEmpty() || one.missing() > 0),
                where + "has a gap in its WAL: run `tidemark wal gaps`");
        warnIf(
                timelines.stream().anyMatch(one -> one.asFound() > 0),
                where + "has WAL that is still encrypted by pg_tde: run `tidemark wal convert`");
        needsDetails |= timelines.stream().anyMatch(one -> one.again() > 0 || one.missing() < 0);
    }

    private void judgeTimelines(String where, Recoverable moments) {
        warnIf(!moments.problem().isEmpty(), where + "has a recovery window that cannot be determined");
        if (moments.timelines().isUndecided()) {
            add(Verdict.FAIL, where + "has timelines that were in use at the same time: run `tidemark check`");
        }
        needsDetails |= !moments.timelines().abandoned().isEmpty();
    }

    /** Judges production. The backups of other systems do not protect it. */
    private void judgeWindow(String where, Contents contents) {
        Recoverable moments = contents.production()
                .among(contents.info().systems())
                .map(system -> contents.recoverable().get(system.system()))
                .orElse(null);
        if (moments != null) {
            judgeTimelines(where, moments);
        }
        if (moments == null || moments.until() == null) {
            warnIf(
                    moments == null
                            || moments.problem().isEmpty()
                                    && !moments.timelines().isUndecided(),
                    where + "has no backup to restore from: run `tidemark backup`");
            return;
        }
        if (furthest == null || requireNonNull(moments.until()).isAfter(requireNonNull(furthest.until()))) {
            furthest = moments;
        }
        RecoveryWindow span = requireNonNull(moments.span());
        if (span.gaps() > 0) {
            add(Verdict.FAIL, where + "cannot restore its newest WAL: run `tidemark backup` now");
            return;
        }
        Duration walAge = Duration.between(requireNonNull(span.archived()), now);
        if (walAge.compareTo(ArchiverProbe.LATELY) > 0) {
            note(
                    Verdict.WARN,
                    where + "has received no WAL for " + WaitingWal.time(walAge)
                            + ". Either the server is idle or archiving fails: run `tidemark check`");
        }
        Duration backupAge = Duration.between(lastBackup(moments), now);
        if (backupAge.compareTo(BackupAge.allowed(cluster, now)) > 0) {
            note(
                    Verdict.WARN,
                    where + "has received no backup for " + WaitingWal.time(backupAge) + ": run `tidemark backup`");
        }
    }

    private static Instant lastBackup(Recoverable moments) {
        return requireNonNull(requireNonNull(moments.span()).lastBackup());
    }

    private void warnIf(boolean applies, String problem) {
        if (applies) {
            add(Verdict.WARN, problem);
        }
    }

    /** Adds a problem about which the long form has more. */
    private void add(Verdict verdict, String problem) {
        needsDetails = true;
        note(verdict, problem);
    }

    private void note(Verdict verdict, String problem) {
        status = status == Verdict.FAIL ? status : verdict;
        String line = verdict + "  " + problem;
        if (!problems.contains(line)) {
            problems.add(line);
        }
    }
}
