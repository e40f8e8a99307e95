package io.tidemark.pipeline.restore.history;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the timeline that holds the target, and the backup that recovery begins with: the newest backup on the way there that
 * ends before the target. PostgreSQL's own {@code latest} always takes the timeline with the highest number, although the
 * target may lie on an older one.
 */
public final class TargetChoice {
    private final Timelines timelines;

    private final RecoveryGoal goal;
    private final RecoveryModel model;

    /** @param why why this timeline was chosen; the plan prints it */
    public record Choice(Header backup, TimelinePath path, String why) {}

    /** @param backups the backups that may be used; only one if the user has named it */
    public TargetChoice(Timelines timelines, List<Header> backups, RecoveryGoal goal) {
        this.timelines = timelines;

        this.goal = goal;
        this.model = new RecoveryModel(timelines, backups);
    }

    /**
     * @throws RefusedForSafety if no backup ends before the target
     * @throws BranchUndecided if several timelines may hold the target. Another repository may know only one of them, and must
     *     not decide for that reason
     * @throws IntegrityFailed if a history file is missing
     */
    public Choice choose() {
        TimelineId asked = goal.timeline();
        if (asked != null) {
            TimelinePath path = timelines.path(asked).orElseThrow(() -> model.missingHistory(asked));
            return newestOn(path)
                    .map(backup -> new Choice(
                            backup,
                            path,
                            goal.follow() == RecoveryGoal.Follow.TARGET ? "as asked" : "chosen for this target"))
                    .orElseThrow(() -> noBackup(List.of(path)));
        }
        Choice choice = switch (goal.follow()) {
            case LATEST -> first(all(), "the newest that can be reached from a backup, as asked");
            case CURRENT -> ownTimeline();
            case TARGET, CHOSEN -> ofTarget();
        };
        model.requireHistories(choice.path());
        return choice;
    }

    private Choice ofTarget() {
        return switch (goal.target().kind()) {
            case LATEST, NAME ->
                first(
                        goal.backup() == null ? List.of(model.newest()) : all(),
                        "the newest that can be reached from a backup");
            case XID -> requireNoOtherTimeline(first(all(), "the only one that has WAL of its own at its end"));
            case IMMEDIATE -> ownTimeline();
            case TIME -> inUseAt(((RecoveryTarget.Time) goal.target()).time());
            case LSN -> holding(((RecoveryTarget.Position) goal.target()).lsn());
        };
    }

    /**
     * Chooses the timeline that was in use at a time.
     *
     * <p>Mostly the beginning of a timeline is known only from its history file, which may be archived minutes after the
     * promotion. So a timeline may seem to begin after the target although it does not. If it continues all WAL of its parent,
     * it is chosen anyway: it holds the same transactions and the later ones, by which PostgreSQL sees that it has reached the
     * target.
     */
    private Choice inUseAt(Instant time) {
        Choice choice = first(begunBy(time), "the one in use at the target's time");
        Optional<TimelinePath> next = timelines.continuing(choice.path());
        while (next.isPresent() && newestOn(next.get()).isPresent()) {
            choice = first(
                    List.of(next.get()),
                    "which goes on from all of timeline "
                            + choice.path().timeline().number() + ", and so holds the target's time");
            if (timelines.hasWal(choice.path().timeline())) {
                return choice;
            }
            next = timelines.continuing(choice.path());
        }
        return choice;
    }

    /** Returns the paths to all timelines that are not abandoned, newest first. */
    private List<TimelinePath> all() {
        return wanted(timelines.newestFirst(), timelines::isAbandoned);
    }

    /** Leaves timelines out, unless the user has named a backup that lies on none of the others. */
    private List<TimelinePath> wanted(List<TimelineId> some, Predicate<TimelineId> leftOut) {
        List<TimelinePath> paths = some.stream()
                .flatMap(timeline -> timelines.path(timeline).stream())
                .toList();
        List<TimelinePath> wanted =
                paths.stream().filter(path -> !leftOut.test(path.timeline())).toList();
        return goal.backup() != null
                        && wanted.stream().allMatch(path -> newestOn(path).isEmpty())
                ? paths
                : wanted;
    }

    /**
     * Returns the path that was taken for being the newest, if the choice rests on that. It is a guess if another timeline was in
     * use at the same time; see {@link ParallelTimelines}.
     */
    public Optional<TimelinePath> presumed(Choice choice) {
        if (goal.timeline() != null || goal.follow() == RecoveryGoal.Follow.LATEST) {
            return Optional.empty();
        }
        RecoveryTarget.Kind kind = goal.follow() == RecoveryGoal.Follow.CURRENT
                ? RecoveryTarget.Kind.IMMEDIATE
                : goal.target().kind();
        return switch (kind) {
            case LATEST, NAME, TIME -> Optional.of(choice.path());
            case IMMEDIATE ->
                goal.backup() == null ? Optional.of(first(all(), "").path()) : Optional.empty();
            case LSN, XID -> Optional.empty();
        };
    }

    /**
     * Returns the timelines that had begun at this time, newest first. A transaction was committed on the newest timeline of
     * its time; a later timeline does not have it, even if it branches off at an earlier position.
     */
    private List<TimelinePath> begunBy(Instant time) {
        return wanted(
                timelines.newestFirst().stream()
                        .filter(timeline -> timelines
                                .known(timeline)
                                .map(StoredHistory::begun)
                                .filter(time::isBefore)
                                .isEmpty())
                        .toList(),
                timelines::isDeadEnd);
    }

    private Choice first(List<TimelinePath> paths, String why) {
        for (TimelinePath path : paths) {
            Optional<Header> backup = newestOn(path);
            if (backup.isPresent()) {
                return new Choice(backup.get(), path, why);
            }
        }
        throw noBackup(paths);
    }

    private Choice ownTimeline() {
        Header backup = first(all(), "").backup();
        TimelinePath path =
                timelines.path(backup.timeline()).orElseThrow(() -> model.missingHistory(backup.timeline()));
        // If the timeline was left in the backup's last segment, only the next timeline has that segment.
        return Stream.concat(Stream.of(path), all().stream())
                .filter(one -> model.restores(backup, one))
                .findFirst()
                .filter(one -> !one.equals(path))
                .map(later -> new Choice(backup, later, "which has the backup's last WAL"))
                .orElseGet(() -> new Choice(backup, path, "the backup's own"));
    }

    /**
     * Refuses if there are several branches. The same transaction number may stand for different transactions on two timelines.
     */
    private Choice requireNoOtherTimeline(Choice choice) {
        List<TimelineId> branches = timelines.forksFrom(choice.path());
        if (!branches.isEmpty()) {
            throw severalTimelines(RecoveryModel.numbers(branches) + " and "
                    + choice.path().timeline().number());
        }
        return choice;
    }

    /**
     * Returns the timelines on which the target's transaction must be searched before one is chosen, newest first. Empty for other
     * targets, and if there is no choice to make.
     */
    public List<TimelineId> searchedForTransaction() {
        if (goal.target().kind() != RecoveryTarget.Kind.XID
                || goal.timeline() != null
                || goal.follow() != RecoveryGoal.Follow.TARGET) {
            return List.of();
        }
        TimelinePath newest = first(all(), "").path();
        model.requireHistories(newest);
        List<TimelineId> forks = timelines.forksFrom(newest);
        return forks.isEmpty()
                ? List.of()
                : all().stream()
                        .filter(path -> path.equals(newest)
                                || forks.contains(path.timeline())
                                        && newestOn(path).isPresent())
                        .map(TimelinePath::timeline)
                        .toList();
    }

    private Choice holding(Lsn lsn) {
        Map<TimelineId, TimelinePath> holding = new LinkedHashMap<>();
        List<TimelinePath> paths = new ArrayList<>(all());
        paths.sort(Comparator.comparing(TimelinePath::timeline));
        for (TimelinePath path : paths) {
            Optional<Header> backup = newestOn(path);
            if (backup.isPresent()
                    && timelines
                            .reach(path, backup.get().redo())
                            .lastPosition(timelines.size())
                            .isAfter(lsn)) {
                holding.putIfAbsent(path.timelineAt(lsn), path);
            }
        }
        if (holding.size() > 1) {
            throw severalTimelines(RecoveryModel.numbers(List.copyOf(holding.keySet())));
        }
        return holding.isEmpty()
                ? first(all(), "the newest that can be reached from a backup")
                : first(List.copyOf(holding.values()), "the one that holds the target");
    }

    private Optional<Header> newestOn(TimelinePath path) {
        return model.candidates(path).stream()
                .filter(this::endsBeforeTarget)
                .max(Comparator.comparing((Header backup) -> beyondTheArchive(backup, path))
                        .thenComparing(backup -> backup.start().lsn()));
    }

    /**
     * Returns the end of a standby's backup that has later commits than the archive; {@link Lsn#INVALID} for other backups. It may have
     * begun at the same checkpoint as another backup, or at an earlier one, and still only this backup reaches the newest moment.
     */
    private Lsn beyondTheArchive(Header backup, TimelinePath path) {
        RecoveryTarget.Kind kind = goal.target().kind();
        if (backup.ownWal() == null || (kind != RecoveryTarget.Kind.LATEST && kind != RecoveryTarget.Kind.IMMEDIATE)) {
            return Lsn.INVALID;
        }
        WalReach wal = timelines.reach(path, backup.redo());
        return wal.gaps().isEmpty() && wal.endsInOwnSegmentOf(backup)
                ? backup.stop().lsn()
                : Lsn.INVALID;
    }

    private boolean endsBeforeTarget(Header backup) {
        return switch (goal.target().kind()) {
            case TIME -> !backup.stop().time().isAfter(((RecoveryTarget.Time) goal.target()).time());
            case LSN -> !backup.stop().lsn().isAfter(((RecoveryTarget.Position) goal.target()).lsn());
            case LATEST, IMMEDIATE, XID, NAME -> true;
        };
    }

    private RefusedForSafety noBackup(List<TimelinePath> paths) {
        Optional<Header> nearest = model.backups().stream()
                .filter(backup -> paths.isEmpty() || paths.stream().anyMatch(path -> path.contains(backup)))
                .filter(backup -> !endsBeforeTarget(backup))
                .min(Comparator.comparing(backup -> backup.stop().lsn()));
        if (nearest.isEmpty()) {
            return new RefusedForSafety(
                    "no backup can reach the target" + timelineAsked(),
                    "timelines: " + String.join("; ", timelines.lines()));
        }
        Header backup = nearest.get();
        return new RefusedForSafety(
                "the target is before the end of "
                        + (goal.backup() == null ? "every backup" : "backup " + goal.backup()),
                "the nearest usable target is the end of backup " + backup.label() + ": --lsn "
                        + backup.stop().lsn() + " or later, --time "
                        + TargetTime.setting(backup.stop().time()) + " or later");
    }

    private String timelineAsked() {
        TimelineId asked = goal.timeline();
        return asked == null ? "" : " on timeline " + asked.number();
    }

    private static BranchUndecided severalTimelines(String numbers) {
        return new BranchUndecided(new RefusedForSafety(
                "the target may be on several timelines: " + numbers,
                "choose one: --timeline " + numbers.replaceAll(", | and ", " or --timeline ")
                        + "; --dry-run with one of them prints the tree"));
    }
}
