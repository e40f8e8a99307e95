package io.tidemark.pipeline.repository.catalog.recovery;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says where a recovery of one system can go, from its backups and the names of its WAL. It does no I/O. */
public record RecoveryModel(Timelines timelines, List<Header> backups) {
    private static final String FROM_A_SPARE =
            ". If a rule of the bucket has deleted a history file, `tidemark init` puts it back from a spare";

    public RecoveryModel {
        backups = List.copyOf(backups);
    }

    /**
     * How far a recovery gets along one path.
     *
     * @param whole the backups on the path that have the WAL which they need themselves, in the order of the WAL
     * @param leading those of them from which no WAL is missing up to the last one; at least that one
     * @param wal from the last backup on
     */
    public record Reach(List<Header> whole, List<Header> leading, WalReach wal) {}

    /** Returns the same model without what is corrupt. */
    public RecoveryModel without(KnownDamage damage) {
        return new RecoveryModel(
                timelines.with(damage.replayable(timelines.wal(), timelines.size())), damage.sound(backups));
    }

    /**
     * Returns the way to the latest state: to the newest timeline that is not abandoned and that a backup leads to.
     *
     * @throws RefusedForSafety if there is none
     * @throws IntegrityFailed as {@link #requireHistories} says
     */
    public TimelinePath newest() {
        TimelinePath newest = timelines.newestFirst().stream()
                .filter(timeline -> !timelines.isAbandoned(timeline))
                .flatMap(timeline -> timelines.path(timeline).stream())
                .filter(path -> backups.stream().anyMatch(backup -> timelines.isOn(backup, path)))
                .findFirst()
                .orElseThrow(() -> new RefusedForSafety(
                        "no backup can reach the target",
                        "timelines: " + String.join("; ", timelines.lines())
                                + (timelines.withoutHistory().isEmpty() ? "" : FROM_A_SPARE)));
        requireHistories(newest);
        return newest;
    }

    /** Fails if the history file of a newer timeline is missing. Nobody knows then where that timeline began, and the target may lie on it. */
    public void requireHistories(TimelinePath path) {
        for (TimelineId timeline : timelines.withoutHistory()) {
            if (timeline.compareTo(path.timeline()) > 0) {
                throw missingHistory(timeline);
            }
        }
    }

    public IntegrityFailed missingHistory(TimelineId timeline) {
        return new IntegrityFailed(
                "missing: the history file of timeline " + timeline.number() + " (" + timeline + ".history)",
                "known timelines: " + numbers(timelines.newestFirst()) + "; one of them is chosen with --timeline"
                        + FROM_A_SPARE);
    }

    /** Returns a text such as {@code 1, 2, 4}. */
    public static String numbers(List<TimelineId> timelines) {
        return timelines.stream()
                .sorted()
                .map(timeline -> Long.toString(timeline.number()))
                .collect(Collectors.joining(", "));
    }

    /** Returns the backups with which a recovery along a path can begin, in the order in which they end. Their WAL may be missing. */
    public List<Header> candidates(TimelinePath path) {
        return backups.stream()
                .filter(backup -> timelines.isOn(backup, path))
                .sorted(Comparator.comparing(backup -> backup.stop().lsn()))
                .toList();
    }

    /** Returns the way to a timeline. Without its history file, only its own backups lead there. */
    public TimelinePath pathTo(TimelineId timeline) {
        return timelines.path(timeline).orElseGet(() -> TimelinePath.of(TimelineHistory.none(timeline)));
    }

    /** Whether a backup has the WAL that it needs itself. If its timeline was left in its last segment, only the next timeline has that. */
    public boolean restores(Header backup) {
        return Stream.concat(Stream.of(backup.timeline()), timelines.newestFirst().stream())
                .anyMatch(timeline -> restores(backup, pathTo(timeline)));
    }

    /** Does the same for one path. */
    public boolean restores(Header backup, TimelinePath path) {
        return timelines.isOn(backup, path)
                && timelines.isWhole(backup, path)
                && backups.stream().anyMatch(one -> one.label().equals(backup.label()));
    }

    /** Whether a recovery from a backup can stop at a position on a path. */
    public boolean reaches(Header backup, TimelinePath path, Lsn position) {
        Lsn stop = backup.stop().lsn();
        return !stop.isAfter(position)
                && restores(backup, path)
                && (stop.equals(position) || !end(backup, path).isBefore(position));
    }

    /** Returns where a recovery from a backup meets the first gap, or the end of the WAL. */
    public Lsn end(Header backup, TimelinePath path) {
        return timelines.reach(path, backup.redo()).lastPosition(timelines.size());
    }

    /** Empty if no backup on the path can be restored. */
    public Optional<Reach> reach(TimelinePath path) {
        List<Header> whole = candidates(path).stream()
                .filter(backup -> timelines.isWhole(backup, path))
                .toList();
        if (whole.isEmpty()) {
            return Optional.empty();
        }
        Header last = whole.get(whole.size() - 1);
        Lsn end = WalReach.unbroken(path, last, timelines.wal());
        return Optional.of(new Reach(
                whole,
                whole.stream()
                        .filter(backup ->
                                WalReach.unbroken(path, backup, timelines.wal()).equals(end))
                        .toList(),
                timelines.reach(path, last.redo())));
    }

    /**
     * Returns the backup that ends first of those from which replay reaches a position on a timeline; empty if there is none. It may lie on an ancestor.
     *
     * @param needed the WAL before this position must be there. It is before {@code position} if another timeline has a copy of the rest
     */
    public Optional<Header> firstReaching(TimelineId timeline, Lsn position, Lsn needed) {
        TimelinePath path = pathTo(timeline);
        return candidates(path).stream()
                .filter(backup -> !backup.stop().lsn().isAfter(position) && timelines.replays(backup, path, needed))
                // PostgreSQL asks for the history file of every timeline on the way.
                .filter(backup -> path.legs().stream()
                        .map(TimelinePath.Leg::timeline)
                        .allMatch(on -> on.compareTo(backup.timeline()) <= 0
                                || timelines.known(on).isPresent()))
                .min(Comparator.comparing((Header backup) -> backup.stop().lsn())
                        .thenComparing(Header::timeline)
                        .thenComparing(Header::label));
    }
}
