package io.tidemark.pipeline.restore.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks whether the archived WAL leads from the backup to the target, as far as the names of the segments tell. */
public final class WalProof {
    private final RecoveryGoal goal;
    private final Header backup;
    private final WalReach wal;
    private final List<String> unusable;
    private final WalSegmentSize size;

    private final ExpiredWal expired;

    /**
     * @param unusable the segments that exist and cannot be used, each with the reason
     * @param expired the WAL that was removed on purpose
     */
    public WalProof(RecoveryGoal goal, Header backup, WalReach wal, List<String> unusable, ExpiredWal expired) {
        this.expired = expired;
        this.goal = goal;
        this.backup = backup;
        this.wal = wal;
        this.unusable = List.copyOf(unusable);
        this.size = backup.cluster().segmentSize();
    }

    /**
     * Returns the end of the WAL that recovery can replay. The backup of a stopped directory contains the WAL up to its last
     * checkpoint.
     */
    public Lsn end() {
        Lsn archived = wal.lastPosition(size);
        return (isStopped() || wal.endsInOwnSegmentOf(backup) || wal.inheritsEndOf(backup))
                        && archived.isBefore(backup.stop().lsn())
                ? backup.stop().lsn()
                : archived;
    }

    /**
     * @param last is searched only if it tells whether a time lies before the first gap
     * @throws IntegrityFailed names the segments that are missing on the way to the target
     */
    public void requireWithoutGap(LastTransaction last) {
        if (end().isBefore(backup.stop().lsn())) {
            throw missing(
                    neededByBackup(),
                    "backup " + backup.label() + " needs them itself: choose an earlier one with --backup");
        }
        if (!wal.gaps().isEmpty() && gapsMatter(last)) {
            throw missing(
                    wal.gaps().stream().map(WalReach.Gap::toString).collect(Collectors.joining(", ")),
                    "you can restore to an earlier point: --lsn with a position before " + end());
        }
    }

    /**
     * Fails if recovery may come to a {@code .partial} file that pg_tde still encrypts, and whose key is not available. The file counts by its name until then.
     *
     * @param unread returns why a segment cannot be read
     */
    public void requireReadable(Function<WalSegmentName, Optional<RuntimeException>> unread) {
        WalSegmentName through = wal.through();
        if (through != null && until().isAfter(through.start(size))) {
            unread.apply(through).filter(KeysFailed.class::isInstance).ifPresent(why -> {
                throw new KeysFailed(
                        ((KeysFailed) why).reason(),
                        "the last WAL, " + through + ", is in a .partial file that cannot be decrypted: "
                                + why.getMessage(),
                        "bring back the key server, or say where it is: cluster.<name>.tde.providers; you can restore to an earlier point:"
                                + " --lsn with a position before " + through.start(size),
                        why);
            });
        }
    }

    private String neededByBackup() {
        WalSegmentName first = WalSegmentName.of(backup.timeline(), wal.lastPosition(size), size);
        WalSegmentName last =
                WalSegmentName.of(backup.timeline(), backup.stop().lsn().plus(-1), size);
        return new WalReach.Gap(first, last).toString();
    }

    private boolean gapsMatter(LastTransaction last) {
        if ((isStopped() && wal.through() == null) || wal.endsInOwnSegmentOf(backup)) {
            // The first segment is missing, and later ones are there. archive-get then reports an error, and recovery
            // cannot begin.
            return true;
        }
        return switch (goal.target().kind()) {
            case IMMEDIATE -> false;
            case LSN -> !end().isAfter(((RecoveryTarget.Position) goal.target()).lsn());
            case TIME -> wal.through() == null || !last.reaches(goal);
            case LATEST, XID, NAME -> true;
        };
    }

    private IntegrityFailed missing(String segments, String hint) {
        String damaged = unusable.isEmpty() ? "" : "; " + unusable.get(0);
        boolean removed = !wal.gaps().isEmpty()
                && wal.gaps().stream().allMatch(gap -> expired.isRemoved(gap.first()) && expired.isRemoved(gap.last()));
        return new IntegrityFailed(
                (removed ? "expired, and removed by the policy" : "missing") + " on the way to the target: WAL "
                        + segments + damaged,
                hint);
    }

    /**
     * Returns the end of the last record that recovery may replay. The position of a time, a transaction or a name is not known
     * here; it lies before the end of the WAL.
     */
    public Lsn until() {
        return switch (goal.target().kind()) {
            case IMMEDIATE -> backup.stop().lsn();
            case LSN -> ((RecoveryTarget.Position) goal.target()).lsn().plus(1);
            case LATEST, TIME, XID, NAME -> end();
        };
    }

    /** Returns those segments that recovery reads before it reaches the target. */
    public List<WalSegmentName> replayed(Collection<WalSegmentName> some, TimelinePath path) {
        Lsn until = until();
        return some.stream()
                .filter(segment -> segment.end(size).isAfter(backup.redo())
                        && segment.start(size).isBefore(until))
                .filter(segment -> path.segmentAt(segment.start(size), size).equals(segment))
                .toList();
    }

    /** @param reached all that was committed before this time is in the WAL; null if no record has a time */
    public void requireAtLeast(@Nullable Instant reached) {
        String hint = "does another repository have newer WAL? was something deleted? If the origin still runs, `SELECT"
                + " pg_catalog.pg_switch_wal()` there archives the rest";
        RecoveryTarget atLeast = goal.atLeast();
        if (atLeast instanceof RecoveryTarget.Position position && end().isBefore(position.lsn())) {
            throw new RefusedForSafety(
                    "the repository's WAL reaches " + end() + ", not " + position.lsn() + " as --at-least demands",
                    hint);
        }
        if (atLeast instanceof RecoveryTarget.Time time && (reached == null || reached.isBefore(time.time()))) {
            throw new RefusedForSafety(
                    "the repository's WAL reaches "
                            + (reached == null ? "no recorded time" : TargetTime.setting(reached)) + ", not "
                            + TargetTime.setting(time.time()) + " as --at-least demands",
                    hint);
        }
    }

    /**
     * @param completeUntil the WAL has every commit up to this time; null if there is no WAL
     * @param nearest the last transaction, if the target lies after it
     * @param path the timelines that recovery goes along
     * @param forks timelines that branch off from the last one on the path. They may hold the target
     * @throws RefusedForSafety if the target cannot be reached
     */
    public void requireTarget(
            @Nullable Instant completeUntil,
            LastTransaction.@Nullable End nearest,
            TimelinePath path,
            List<TimelineId> forks) {
        String why = whyNotReached(completeUntil);
        if (!why.isEmpty()) {
            String last = nearest == null
                    ? ""
                    : "the last transaction that is there ended at " + TargetTime.setting(nearest.time()) + ": --time "
                            + TargetTime.setting(nearest.time()) + "; ";
            throw new RefusedForSafety("the target is not reached: " + why, last + hint(path, forks));
        }
    }

    /** PostgreSQL reaches a position only with a record that begins there or later, and an unfinished segment may end before that record. */
    public void requireRecordAtTarget(RecoveryStop stop) {
        if (wal.streamedEnd() != null
                && goal.target() instanceof RecoveryTarget.Position target
                && stop.position().isEmpty()
                && !target.lsn().isBefore(wal.end(size).plus(-size.bytes()))) {
            throw new RefusedForSafety(
                    "the target is not reached: the archived WAL ends at " + end() + ", and has no record from LSN "
                            + target.lsn() + " on",
                    "--latest restores all archived WAL");
        }
    }

    /** Returns why the target is not reached. Empty if it is. */
    private String whyNotReached(@Nullable Instant completeUntil) {
        String none = "no WAL was archived after backup " + backup.label();
        return switch (goal.target().kind()) {
            case LATEST, IMMEDIATE -> "";
            case LSN -> {
                Lsn lsn = ((RecoveryTarget.Position) goal.target()).lsn();
                yield end().isAfter(lsn) ? "" : "the archived WAL ends at " + end() + ", before LSN " + lsn;
            }
            case TIME -> {
                Instant time = ((RecoveryTarget.Time) goal.target()).time();
                // A standby may lag, so the time at which its backup ended does not say which commits its WAL has.
                if (completeUntil == null || wal.endsInOwnSegmentOf(backup)) {
                    yield none;
                }
                yield time.isAfter(completeUntil)
                        ? "the WAL has every commit up to " + TargetTime.setting(completeUntil)
                                + ", and later ones may not be archived yet"
                        : "";
            }
            case XID, NAME -> wal.through() == null ? none : "";
        };
    }

    private static String hint(TimelinePath path, List<TimelineId> forks) {
        if (forks.isEmpty()) {
            return "if the origin still runs, `SELECT pg_catalog.pg_switch_wal()` there archives the rest; or restore all archived WAL: --latest";
        }
        String options = forks.stream()
                .map(timeline -> "--timeline " + timeline.number())
                .collect(Collectors.joining(" or "));
        return "another server was promoted from there: follow it with " + options
                + ", or restore all that the old one had: --latest --timeline "
                + path.timeline().number();
    }

    private boolean isStopped() {
        return backup.origin() == BackupOrigin.STOPPED;
    }
}
