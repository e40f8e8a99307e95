package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.production.LocalSystem;
import io.tidemark.pipeline.catalog.production.Production;
import io.tidemark.pipeline.catalog.production.SystemLives;
import io.tidemark.pipeline.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.catalog.recovery.RecoveryReader;
import io.tidemark.pipeline.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks for each repository whether it can restore the cluster to now, and otherwise how far a restore gets.
 *
 * @param system of the server or of the data directory. If it is empty, the repository alone says which system is production
 */
public record RecoveryProbe(
        Mono<LocalSystem> system, List<CheckedRepository> repositories, ClusterSettings cluster, Clock clock)
        implements Probe {

    @Override
    public void examine(ProbeReport report) {
        LocalSystem known = Probe.known(system).orElse(null);
        repositories.forEach(
                checked -> checked.examine(report, (weighing, opened) -> examine(weighing, checked, opened, known)));
    }

    private void examine(
            ProbeReport report, CheckedRepository checked, Repository opened, @Nullable LocalSystem known) {
        RootInfo info = await(checked.inventory());
        List<Inventory> systems = info.systems().stream()
                .map(one -> one.through(opened.objects()))
                .toList();
        Production production = new SystemLives(opened.objects(), systems).production(known);
        production.problem().ifPresent(problem -> report.warn(checked + ": " + problem, production.remedy()));
        RecoveryReader reader =
                production.among(systems).map(RecoveryReader::new).orElse(null);
        RecoveryWindow span = reader == null ? null : confirmed(reader.window(), opened);
        TimelinesInUse inUse = reader == null ? TimelinesInUse.NO_CHOICE : reader.inUse();
        if (inUse.isUndecided()) {
            TimelineId newest = inUse.newest().orElseThrow();
            report.fail(
                    FailureKind.INTEGRITY,
                    checked + ": " + ParallelTimelines.summary(newest, inUse.parallel()) + "; "
                            + inUse.parallel().get(0),
                    ParallelTimelines.hint(newest, inUse.parallel()));
        } else {
            judge(report, checked, info, span);
        }
        if (reader != null && reader.hasSkippedSegments()) {
            report.add(Finding.ok(
                    report.probe(),
                    checked + ": of the WAL that is not in the index yet, only the newest "
                            + RecoveryReader.MOST_UNINDEXED
                            + " segments were asked for damaged records; `tidemark timeline` asks all"));
        }
        inUse.stillWritten()
                .forEach(
                        text -> report.warn(
                                checked + ": " + text,
                                "a restore leaves these commits out. Stop the server that writes them; or, if it is production: tidemark timeline --abandon N --undo"));
    }

    /**
     * If the listing shows a gap, it is read a second time: a listing that
     * runs while segments are stored may show a new segment without an older one. Only a gap in both listings is real.
     */
    private static RecoveryWindow confirmed(RecoveryWindow first, Repository opened) {
        if (first.gaps() == 0) {
            return first;
        }
        RecoveryWindow again = new RecoveryReader(new Inventory(opened, first.system())).window();
        return again.missing().stream().anyMatch(first.missing()::contains) ? again : again.withoutGaps();
    }

    private void judge(ProbeReport report, CheckedRepository checked, RootInfo info, @Nullable RecoveryWindow span) {
        List<WalSegmentName> missing = span == null ? List.of() : span.missing();
        if (span == null || span.until() == null) {
            report.warn(
                    checked + " has no backup of this cluster to restore from: WAL alone cannot be restored",
                    "tidemark backup");
        } else if (missing.isEmpty()) {
            report.add(whole(report.probe(), checked, span));
        } else {
            // For an optional repository this is only a warning, because a restore can use a required one instead.
            boolean spare = checked.requirement() == Requirement.OPTIONAL
                    && repositories.stream().anyMatch(one -> one.requirement() == Requirement.REQUIRED);
            (spare ? report.changing(Finding::asWarning) : report)
                    .fail(
                            FailureKind.INTEGRITY,
                            checked + ": no restore gets beyond " + at(span.until()) + ", because WAL is "
                                    + (isCorrupt(info, span) ? "corrupt: " : "missing: ")
                                    + OlderGaps.named(info, missing.get(0))
                                    + (missing.size() > 1 ? ", and more after that" : ""),
                            "take a new backup now (tidemark backup): moments after it can be restored again. For those before it, look"
                                    + " for the missing segments: tidemark copy --to " + checked.name()
                                    + " brings what another repository has; tidemark archive-push stores one that is still in pg_wal");
        }
        OlderGaps.of(report.probe(), checked, info, missing).forEach(report::add);
    }

    /** A segment that is stored and still ends the window is corrupt, or has a damaged record. */
    private static boolean isCorrupt(RootInfo info, RecoveryWindow span) {
        return info.systems().stream()
                .anyMatch(system -> system.system().equals(span.system())
                        && system.segments().contains(span.missing().get(0)));
    }

    private Finding whole(String probe, CheckedRepository checked, RecoveryWindow span) {
        Instant now = clock.instant();
        Duration age = Duration.between(Objects.requireNonNullElse(span.lastBackup(), now), now);
        Duration allowed = BackupAge.allowed(cluster, now);
        String text = checked + " can restore any moment from "
                + at(RecoveryWindow.firstSecond(requireNonNull(span.from()), requireNonNull(span.until()))) + " to "
                + at(span.until()) + "; the last backup ended "
                + WaitingWal.time(age.isNegative() ? Duration.ZERO : age) + " ago";
        Finding finding = age.compareTo(allowed) <= 0
                ? Finding.ok(probe, text)
                : Finding.warning(
                        probe,
                        text + ", and should be at most " + WaitingWal.time(allowed) + " old",
                        "tidemark backup; find out why no backup was taken (`tidemark daemon status` for scheduled ones, otherwise cron's"
                                + " mail). If backups are meant to be less frequent, set cluster." + cluster.name()
                                + ".backup.max-age");
        return finding.with(Map.of("backupAgeSeconds", age.toSeconds(), "backupMaxAgeSeconds", allowed.toSeconds()));
    }

    private static String at(@Nullable Instant time) {
        return time == null ? "?" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
