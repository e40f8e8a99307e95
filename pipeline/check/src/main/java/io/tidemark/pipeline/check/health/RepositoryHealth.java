package io.tidemark.pipeline.check.health;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.Outlook;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.WalLag;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges whether one repository can restore production to now. The backups of other systems do not protect it. */
record RepositoryHealth(Observation seen, Observation.Repository repository, Findings found) {
    /** The service reads its repositories at different times. What one got in this time, another may have too. */
    private static final Duration BETWEEN_LOOKS = Duration.ofMinutes(10);

    void judge() {
        Throwable failure = repository.failure();
        if (failure != null) {
            found.add(
                    Concern.REPOSITORY_UNREADABLE,
                    weighed(Finding.failed(
                            Concern.REPOSITORY_UNREADABLE.probe(), repository + " cannot be read: ", failure)));
        }
        if (repository.freeBytes() >= Health.LEAST_FREE_BYTES) {
            found.ok(Concern.REPOSITORY_FULL, "");
        } else if (repository.freeBytes() >= 0) {
            found.warn(
                    Concern.REPOSITORY_FULL,
                    repository + " has only " + WaitingWal.size(repository.freeBytes()) + " free",
                    Reserve.MAKE_ROOM);
        }
        Outlook outlook = repository.outlook();
        if (outlook == null) {
            return;
        }

        judgeProduction(outlook);
        new StoredHealth(repository, outlook, found).judge();
        judgeLag(outlook);
        Rehearsal rehearsal = outlook.rehearsals().last();
        if (rehearsal != null && !rehearsal.passed()) {
            found.warn(
                    Concern.REHEARSAL_FAILED,
                    repository + " failed its last rehearsal: " + rehearsal.problem(),
                    "run " + ShownCommand.of("rehearse", "--repository", repository.name(), "--keep"));
        }
        Optional.ofNullable(outlook.notice()).ifPresent(this::judgeLeft);
        found.otherwise(rehearsal == null ? Verdict.SKIPPED : Verdict.OK, Concern.REHEARSAL_FAILED);
        found.otherwise(
                Verdict.OK,
                Concern.REPOSITORY_UNREADABLE,
                Concern.REPOSITORY_LEFT,
                Concern.PRODUCTION_UNCERTAIN,
                Concern.COMMITS_LEFT_OUT,
                Concern.TIMELINE_UNREACHABLE);
    }

    /** The advice of the other findings would write more into this repository, perhaps under a stolen key. */
    private void judgeLeft(String notice) {
        found.all()
                .replaceAll(one -> one.subject().equals(repository.name()) && one.hint() != null
                        ? one.withHint("write nothing more into this repository, because the cluster has left it")
                        : one);
        if (seen.required().stream()
                .allMatch(one -> one.outlook() != null && one.outlook().notice() != null)) {
            found.fail(
                    Concern.REPOSITORY_LEFT,
                    FailureKind.USAGE,
                    notice,
                    "give this host the cluster's present configuration. If the cluster does use this repository: "
                            + ShownCommand.of("leave", repository.name(), "--undo"));
        } else {
            found.warn(
                    Concern.REPOSITORY_LEFT,
                    notice,
                    "run " + ShownCommand.of("config", "unset", "repository." + repository.name()));
        }
    }

    /** A restore can use a required repository instead of an optional one. */
    private Finding weighed(Finding finding) {
        return seen.required().contains(repository) ? finding : finding.asWarning();
    }

    private void judgeProduction(Outlook outlook) {
        Production production = outlook.production();
        production
                .problem()
                .ifPresent(problem -> found.warn(
                        production.isInDoubt() ? Concern.PRODUCTION_UNCERTAIN : Concern.NO_BACKUP,
                        repository + ": " + problem,
                        production.remedy()));
        TimelinesInUse inUse = outlook.timelines();
        RecoveryWindow window = outlook.window();
        RuntimeException unreachable = outlook.unreachable();
        if (unreachable != null) {
            Finding failed = Finding.failed(Concern.WAL_MISSING.probe(), repository + ": ", unreachable);
            found.add(Concern.TIMELINE_UNREACHABLE, unreachable instanceof IntegrityFailed ? failed : weighed(failed));
        } else if (inUse.isUndecided()) {
            TimelineId newest = inUse.newest().orElseThrow();
            found.fail(
                    Concern.PRODUCTION_UNCERTAIN,
                    FailureKind.INTEGRITY,
                    repository + ": " + ParallelTimelines.summary(newest, inUse.parallel()) + "; "
                            + inUse.parallel().get(0),
                    ParallelTimelines.hint(newest, inUse.parallel()));
        } else if (window != null && window.conflict() != null && window.until() == null) {
            found.otherwise(Verdict.SKIPPED, Concern.NO_BACKUP);
        } else if (window == null || window.until() == null) {
            judgeNoBackup();
        } else {
            found.ok(Concern.NO_BACKUP, "");
            production.among(outlook.systems()).ifPresent(system -> judgeBlocks(system, window));
            found.otherwise(Verdict.OK, Concern.BAD_BLOCKS);
            if (window.gaps() > 0) {
                judgeGap(outlook, window);
            } else if (window.conflict() == null) {
                judgeWindow(window);
                judgeWalAge(window);
            }
        }
        inUse.leftOut().forEach(this::judgeLeftOut);
        inUse.stillWritten()
                .forEach(
                        text -> found.warn(
                                Concern.PRODUCTION_UNCERTAIN,
                                repository + ": " + text,
                                "a restore leaves these commits out. Stop the server that writes them; or, if it is production: `tidemark timeline --abandon N --undo`"));
    }

    private void judgeLeftOut(TimelinesInUse.LeftOut left) {
        String number = Long.toString(left.timeline().number());
        found.warn(
                Concern.COMMITS_LEFT_OUT,
                repository + ": a promotion at " + left.branch() + " has left out "
                        + Plural.of(left.commits(), "commit") + " of timeline " + number,
                "to get their rows, make a copy with " + ShownCommand.of("restore", "--timeline", number, "--to", "DIR")
                        + ". This warning ends when that WAL expires");
    }

    /** It is a failure if nothing can be restored from any repository, unless the cluster is too new to have a backup. */
    private void judgeNoBackup() {
        Finding failed = Finding.failed(
                Concern.NO_BACKUP.probe(),
                FailureKind.REFUSED,
                repository + " has no backup of this cluster to restore from: WAL alone cannot be restored",
                "run `tidemark backup`");
        boolean canWait = seen.firstBackup() != FirstBackup.State.DUE
                || seen.repositories().stream()
                        .anyMatch(one -> one.window().map(RecoveryWindow::until).isPresent());
        found.add(Concern.NO_BACKUP, canWait ? failed.asWarning() : weighed(failed));
    }

    private void judgeGap(Outlook outlook, RecoveryWindow window) {
        WalSegmentName first = window.missing().get(0);
        ReplayStops.Stop stop = window.stops().get(first);
        if (stop != null && stop.cause() != GapCause.DAMAGED) {
            found.add(
                    Concern.WAL_MISSING,
                    weighed(Finding.failed(
                            Concern.WAL_MISSING.probe(),
                            FailureKind.INTEGRITY,
                            repository + ": no restore gets beyond " + at(window.until()) + ", because WAL " + first
                                    + " " + stop.cause().words(),
                            window.conflict() != null
                                    ? StoredHistory.NEW_NUMBER
                                    : "take a new backup now (`tidemark backup`): moments after it can be restored again"
                                            + stop.remedy()
                                                    .map(". The store has said: "::concat)
                                                    .orElse(""))));
            return;
        }
        Optional<Inventory> system = outlook.production().among(outlook.systems());
        String gap = system.stream()
                .flatMap(one -> one.timelines().stream())
                .flatMap(timeline -> timeline.gaps().stream())
                .filter(one -> one.first().equals(first))
                .findFirst()
                .map(one -> one.segments() == 1
                        ? "segment " + first
                        : one.segments() + " segments, " + first + " to " + one.last())
                .orElse("from segment " + first + " on");
        boolean isStored = system.filter(one -> one.segments().contains(first)).isPresent();
        found.add(
                Concern.WAL_MISSING,
                weighed(
                        Finding.failed(
                                Concern.WAL_MISSING.probe(),
                                FailureKind.INTEGRITY,
                                repository + ": no restore gets beyond " + at(window.until()) + ", because WAL is "
                                        + (isStored ? "corrupt: " : "missing: ") + gap
                                        + (window.gaps() > 1 ? ", and more after that" : ""),
                                "take a new backup now (`tidemark backup`): moments after it can be restored again. For those before it, look"
                                        + " for the missing segments: "
                                        + ShownCommand.of("copy", "--to", repository.name())
                                        + " brings what another repository has; `tidemark archive-push` stores one that is still in pg_wal")));
    }

    private void judgeBlocks(Inventory system, RecoveryWindow window) {
        List<Header> leading = system.damage().sound(system.keptBackups()).stream()
                .filter(backup -> !backup.stop().time().isBefore(requireNonNull(window.from()))
                        && !backup.stop().time().isAfter(requireNonNull(window.lastBackup())))
                .toList();
        if (leading.isEmpty() || system.badBlocks(leading.get(0).label()) == 0) {
            return;
        }
        BackupLabel newest = leading.get(0).label();
        String text = repository + ": backup " + newest + " has found "
                + Plural.of(system.badBlocks(newest), "bad block") + " in the server's files";
        String hint = ShownCommand.of("restore", "--in-place", "--dry-run", "--backup", newest) + " names them. ";
        leading.stream()
                .map(Header::label)
                .filter(label -> system.badBlocks(label) == 0)
                .findFirst()
                .ifPresentOrElse(
                        sound -> found.warn(
                                Concern.BAD_BLOCKS,
                                text + "; backup " + sound + " is the last one without any",
                                hint + "Restore the server or these tables before the sound backup expires"),
                        () -> found.add(
                                Concern.BAD_BLOCKS,
                                weighed(Finding.failed(
                                        Concern.BAD_BLOCKS.probe(),
                                        FailureKind.INTEGRITY,
                                        text + ", and no sound backup leads to now",
                                        hint + "Repair the server, and take a new backup"))));
    }

    private void judgeWindow(RecoveryWindow window) {
        String probe = Concern.BACKUP_OLD.probe();
        Duration age = Duration.between(requireNonNull(window.lastBackup()), seen.now());
        Duration allowed = BackupAge.allowed(seen.cluster(), seen.now());
        String text = repository + (window.unexamined() > 0 ? " has WAL from " : " can restore any moment from ")
                + at(RecoveryWindow.firstSecond(requireNonNull(window.from()), requireNonNull(window.until()))) + " to "
                + at(window.until()) + "; the last backup ended "
                + WaitingWal.time(age.isNegative() ? Duration.ZERO : age) + " ago";
        Finding finding = age.compareTo(allowed) <= 0
                ? Finding.ok(probe, text)
                : Finding.warning(
                        probe,
                        text + ", and should be at most " + WaitingWal.time(allowed) + " old",
                        "run `tidemark backup`; find out why no backup was taken (`tidemark daemon status` for scheduled ones, otherwise cron's"
                                + " mail). If backups are meant to be less frequent, set cluster."
                                + seen.cluster().name() + ".backup.max-age");
        found.add(
                Concern.BACKUP_OLD,
                finding.with(Map.of("backupAgeSeconds", age.toSeconds(), "backupMaxAgeSeconds", allowed.toSeconds())));
        found.add(
                Concern.WAL_MISSING,
                window.unexamined() == 0
                        ? Finding.ok(probe, "")
                        : Finding.skipped(
                                probe,
                                repository + ": the index lacks " + Plural.of(window.unexamined(), "older WAL segment")
                                        + ", so it is not known yet whether a damaged record ends the recovery window earlier",
                                "`tidemark timeline` asks all of them; the next backup or expiry adds them to the index"));
    }

    /** Only pg_wal tells an idle server from one whose WAL goes elsewhere. The last segment may be on its way. */
    private void judgeWalAge(RecoveryWindow window) {
        Duration age = Duration.between(requireNonNull(window.archived()), seen.now());
        String text = repository + " has received no WAL for " + WaitingWal.time(age);
        WalDirectory directory = seen.wal().directory();
        Lsn done = directory == null ? null : directory.done();
        WalSegmentSize size = window.segmentSize();
        WalReach replay = window.replay();
        boolean isOld = age.compareTo(Health.LATELY) > 0;
        if (isOld
                && done != null
                && replay != null
                && size != null
                && done.isAfter(replay.end(size).plus(size.bytes()))) {
            found.warn(
                    Concern.WAL_OLD,
                    text + ", although the server has written some",
                    "let archive_command write to this repository; then run `tidemark backup`");
        } else if (!isOld || directory != null && directory.archiver() == ArchiverProcess.RUNS) {
            found.ok(Concern.WAL_OLD, "");
        } else if (seen.by() == Observation.Observer.INFO) {
            found.warn(
                    Concern.WAL_OLD, text + ": either the server is idle or archiving fails", "run `tidemark check`");
        }
    }

    /** Compares only production, because repositories may keep an earlier system for different times. */
    private void judgeLag(Outlook own) {
        List<Outlook> all = seen.repositories().stream()
                .flatMap(one -> Stream.ofNullable(one.outlook()))
                .toList();
        if (all.size() < 2) {
            found.add(
                    Concern.REPOSITORY_BEHIND,
                    Finding.skipped(
                            Concern.REPOSITORY_BEHIND.probe(),
                            seen.repositories().size() < 2
                                    ? ""
                                    : "fewer than two repositories could be read: there is nothing to compare"));
            return;
        }
        Production production = Production.of(
                all.stream().flatMap(one -> one.production().systems().stream()).toList(), null);
        List<Inventory> systems = all.stream()
                .flatMap(one -> production.among(one.systems()).stream())
                .toList();
        Optional<Inventory> here = production.among(own.systems());
        Instant settled = seen.by() == Observation.Observer.SERVICE ? seen.now().minus(BETWEEN_LOOKS) : Instant.MAX;
        String hint = "run " + ShownCommand.of("copy", "--to", repository.name());
        boolean isBusy = repository
                .window()
                .map(RecoveryWindow::archived)
                .filter(settled::isBefore)
                .isPresent();
        // One segment may be on its way at this moment.
        Optional.ofNullable(production.current())
                .flatMap(life -> WalLag.of(life.system(), own.systems(), systems))
                .filter(lag -> lag.segments() != 1 && !isBusy)
                .ifPresent(lag -> found.warn(
                        Concern.REPOSITORY_BEHIND,
                        repository + " has WAL of system " + production.current()
                                + (lag.last() == null ? " not at all" : " up to " + lag.last())
                                + ", another repository up to " + lag.newest()
                                + (lag.segments() < 0 ? "" : " (" + Plural.of(lag.segments(), "segment") + " behind)"),
                        hint));
        systems.stream()
                .flatMap(one -> one.keptBackups().stream())
                .filter(backup -> backup.stop().time().isBefore(settled))
                .map(Header::label)
                .max(BackupLabel::compareTo)
                .filter(label -> here.stream()
                        .flatMap(one -> one.keptBackups().stream())
                        .allMatch(backup -> backup.label().compareTo(label) < 0))
                .ifPresent(label -> found.warn(
                        Concern.REPOSITORY_BEHIND,
                        repository + " lacks backup " + label + ", the newest of its system",
                        hint));
        found.otherwise(Verdict.OK, Concern.REPOSITORY_BEHIND);
    }

    private static String at(@Nullable Instant time) {
        return HostTime.seconds(requireNonNull(time));
    }
}
