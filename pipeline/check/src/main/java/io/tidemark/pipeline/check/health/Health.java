package io.tidemark.pipeline.check.health;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The one verdict on a cluster. Each concern gets a finding. It is OK only on evidence, and skipped otherwise. */
public final class Health {
    /** For this long, an archived file proves that archiving works. */
    public static final Duration LATELY = Duration.ofHours(1);

    /** With less free space, the next push may fail: a few segments and their temporary files would not fit. */
    public static final long LEAST_FREE_BYTES = 128L << 20;

    /** On a busy server, a few files wait for a moment. */
    private static final long MANY_FILES = 8;

    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration TOO_LONG = Duration.ofMinutes(10);
    private static final Duration DISK_LASTS = Duration.ofHours(4);
    private static final Duration WAITS_WHILE_DISK_FILLS = Duration.ofMinutes(5);

    private final Observation seen;
    private final Findings found = new Findings("", new ArrayList<>());

    private Health(Observation seen) {
        this.seen = seen;
    }

    /** Returns the findings that are not silenced. */
    public static List<Finding> of(Observation seen) {
        Health health = new Health(seen);
        health.judgeArchiver(seen.wal());
        Optional.ofNullable(seen.wal().directory()).ifPresent(health::judge);
        Optional.ofNullable(seen.wal().filling()).ifPresent(new FillingHealth(health.found)::judge);
        seen.reported().forEach(health::judge);
        new Objectives(seen, health.found).judge();
        health.found.otherwise(
                Verdict.SKIPPED,
                Stream.of(Concern.values()).filter(one -> !one.isOfRepository()).toArray(Concern[]::new));
        for (Observation.Repository repository : seen.repositories()) {
            Findings own = new Findings(repository.name(), health.found.all());
            new RepositoryHealth(seen, repository, own).judge();
            own.otherwise(
                    Verdict.SKIPPED,
                    Stream.of(Concern.values()).filter(Concern::isOfRepository).toArray(Concern[]::new));
        }
        return health.found.all().stream()
                .filter(one -> !one.isSilencedBy(seen.cluster().check()))
                .toList();
    }

    private void judge(Observation.Reported reported) {
        Findings own = new Findings(reported.subject(), found.all());
        Concern concern = reported.concern();
        String problem = reported.problem();
        if (problem == null) {
            own.ok(concern, "");
        } else if (concern == Concern.KEY_UNAVAILABLE) {
            own.fail(
                    concern,
                    FailureKind.KEYS,
                    problem,
                    "restart no server with pg_tde now: it would not start. Keep Tidemark's daemon running too: it archives with the keys in its memory."
                            + " Backups and restores wait if the repository key is there. Bring the key server back first");
        } else {
            own.warn(concern, problem, concern.command("NAME") + " says more");
        }
    }

    private void judge(WalDirectory directory) {
        if (directory.archiver() == ArchiverProcess.MISSING) {
            found.fail(
                    Concern.ARCHIVER_OFF,
                    FailureKind.USAGE,
                    "archive_mode is off, so new commits cannot be restored",
                    "`tidemark setup` turns it on; then restart the server");
        } else if (directory.archiver() == ArchiverProcess.RUNS) {
            found.ok(Concern.ARCHIVER_OFF, "");
        }
        directory.slots().forEach((slot, bytes) -> {
            if (bytes > directory.freeBytes() / 4) {
                found.warn(
                        Concern.SLOT_FILLS_WAL,
                        "slot \"" + slot + "\" keeps " + WaitingWal.size(bytes) + " of WAL",
                        "start what reads it, or drop it with pg_drop_replication_slot()");
            }
        });
        WalSegmentName last = directory.givenUp();
        if (last != null
                && !seen.required().stream()
                        .allMatch(one -> one.window()
                                .map(RecoveryWindow::replay)
                                .map(WalReach::through)
                                .filter(through -> through.compareTo(last) >= 0)
                                .isPresent())) {
            found.fail(
                    Concern.WAL_GIVEN_UP,
                    FailureKind.INTEGRITY,
                    "WAL up to " + last + " was given up, and no later backup is known: new commits cannot be restored",
                    "run `tidemark backup` as soon as archiving works");
        }
        PromotionFiles.Wait promotion = directory.promotion();
        if (promotion != null) {
            found.fail(
                    Concern.PROMOTION_WAITS,
                    FailureKind.POSTGRES,
                    promotion.stage() == PromotionFiles.Stage.POSSIBLE
                            ? "the standby waits for the archive, and cannot be asked whether it is being promoted"
                            : Concern.PROMOTION_WAITS.sentence(),
                    "its log says why. Restart it before you promote another server, or finish with `tidemark promote`");
        }
        String restore = directory.unfinishedRestore();
        if (restore != null) {
            found.fail(
                    Concern.RESTORE_UNFINISHED,
                    FailureKind.POSTGRES,
                    restore.lines().findFirst().orElse(""),
                    "unless it is still running, " + restore.lines().skip(1).collect(Collectors.joining(" ")));
        }
        new EncryptionHealth(found).judge(directory.protection());
        found.otherwise(
                Verdict.OK,
                Concern.SLOT_FILLS_WAL,
                Concern.WAL_GIVEN_UP,
                Concern.PROMOTION_WAITS,
                Concern.RESTORE_UNFINISHED);
    }

    /** It judges by the files that wait, not by the time of the last archived one. */
    private void judgeArchiver(Observation.Wal wal) {
        ArchiverState archiver = wal.archiver();
        String probe = Concern.WAL_WAITS.probe();
        if (archiver == null && wal.waiting() == null) {
            found.add(Concern.WAL_WAITS, Finding.skipped(probe, "neither the server nor pg_wal can be seen"));
            return;
        }
        Instant now = archiver == null ? seen.now() : archiver.now();
        WaitingWal queue = Objects.requireNonNullElse(wal.waiting(), WaitingWal.NONE);
        Duration age = queue.age(now);
        Optional<Long> free = Optional.ofNullable(wal.directory()).map(WalDirectory::freeBytes);
        Optional<Duration> lasts = free.flatMap(bytes -> queue.lasts(bytes, now));
        String queued = (wal.waiting() == null ? "the number of waiting files is not known" : queue.words(now))
                + lasts.map(time -> "; the disk of pg_wal has " + WaitingWal.size(free.orElseThrow())
                                + " free, enough for " + WaitingWal.time(time) + " at this pace")
                        .orElse("");
        String text = queued + (archiver == null ? "" : "; " + archiver.words());
        boolean fillsUp = lasts.filter(time -> time.compareTo(DISK_LASTS) < 0).isPresent();
        Finding finding = Finding.ok(probe, text);
        if (archiver != null && archiver.isFailing()) {
            finding = Finding.failed(
                    probe,
                    FailureKind.POSTGRES,
                    archiver.words() + "; " + queued,
                    "the server's log has the output of archive_command; WAL stays in pg_wal until it works again");
        } else if (age.compareTo(fillsUp ? WAITS_WHILE_DISK_FILLS : TOO_LONG) > 0) {
            finding = Finding.failed(
                    probe,
                    FailureKind.POSTGRES,
                    text,
                    "archiving is not keeping up: `tidemark daemon status` shows how fast each repository takes files. If the disk fills"
                            + " up, enlarge it; the last resort is `tidemark wal give-up`. Never delete anything in pg_wal by hand");
        } else if (queue.files() > MANY_FILES || age.compareTo(LONG) > 0) {
            finding = Finding.warning(
                    probe,
                    text,
                    "check again in a few minutes: if fewer files are waiting then, the archiver is catching up; if not,"
                            + " `tidemark daemon status` shows what is holding it up");
        }
        Map<String, Long> figures = new HashMap<>(Map.of(
                "waitingFiles", queue.files(), "waitingBytes", queue.bytes(), "oldestWaitingSeconds", age.toSeconds()));
        lasts.ifPresent(time -> figures.put("diskLastsSeconds", time.toSeconds()));
        found.add(Concern.WAL_WAITS, wal.waiting() == null ? finding : finding.with(figures));
    }
}
