package io.tidemark.pipeline.restore.branch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.repository.catalog.view.Branches;
import io.tidemark.pipeline.restore.branch.WalBranches.Level;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.history.StoredContent;
import io.tidemark.pipeline.restore.history.TargetChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Chooses which WAL a restore follows, if segments on its path were archived with several contents. That happens after a server
 * was set back in time, for example by a snapshot of its machine, or if two servers write the same timeline.
 *
 * <p>The repository has one content under the name of the segment, and the others as rivals. Contents that continue each other
 * form a branch. If a later timeline continues one of the branches, this branch is chosen. Otherwise the user must choose. A
 * restore never mixes branches.
 */
public final class BranchChoice {
    private final CatalogReader catalog;
    private final RecoveryGoal goal;
    private final Restorable system;
    private final Timelines timelines;
    private final TimelinePath path;
    private final Header backup;
    private final WalSegmentSize size;
    private final BranchReading reading;
    /** The names of the rivals that no key opens. */
    private final Set<String> forged = new ConcurrentSkipListSet<>();

    public BranchChoice(
            RestoreSource source,
            RecoveryGoal goal,
            Restorable system,
            Timelines timelines,
            TargetChoice.Choice choice) {
        this.catalog = new CatalogReader(source);
        this.goal = goal;
        this.system = system;
        this.timelines = timelines;
        this.path = choice.path();
        this.backup = choice.backup();
        this.size = timelines.size();
        this.reading = new BranchReading(source, backup, path);
    }

    /**
     * Returns the branch to follow. Fails with {@link BranchUndecided} if the user must choose, and with {@link BackupElsewhere}
     * if the backup belongs to another branch.
     *
     * @param wal the WAL that is there, by its names
     * @param target the end of the last record that recovery may replay. If the newest timeline has no WAL in the repository
     *     yet, recovery continues in the last segment of the older timeline, so this segment must belong to the right branch as
     *     well
     */
    public WalBranch along(WalReach wal, Lsn target) {
        WalBranch branch = chosen(wal, target);
        return branch.withNotes(forged.stream()
                .map(object -> object + " cannot be decrypted with any key: it is corrupt or forged, and was ignored")
                .toList());
    }

    private WalBranch chosen(WalReach wal, Lsn target) {
        Lsn reached = wal.end(size);
        boolean continuesInOldClustersWal = !target.isBefore(reached)
                && goal.target().kind() != RecoveryTarget.Kind.LSN
                && file(reached).isPresent();
        Lsn until = continuesInOldClustersWal ? reached.plus(size.bytes()) : target;
        NavigableSet<Lsn> twice = segmentsWithRivals(until);
        if (continuesInOldClustersWal) {
            twice.add(reached);
        }
        Lsn redo = backup.redo().alignedDown(size.bytes());
        List<Lsn> named = named(until);
        NavigableSet<Lsn> before = new TreeSet<>(twice.headSet(redo));
        Lsn first = Stream.concat(named.stream(), before.stream().filter(this::mayHideTheBackupsBranch))
                .min(Lsn::compareTo)
                .filter(redo::isAfter)
                .orElse(redo);
        if (timelines.reach(path, first).end(size).isBefore(redo)) {
            requireBackupsBranch(asked(until));
            return twice.tailSet(redo, true).isEmpty()
                    ? WalBranch.only(wal, List.of())
                    : follow(wal, until, redo, twice);
        }
        return named.isEmpty() && twice.tailSet(first, true).isEmpty()
                ? WalBranch.only(wal, List.of())
                : follow(wal, until, first, twice);
    }

    /** On an earlier timeline, a promotion has chosen the branch. A backup without more WAL needs no branch if there is no doubt which backup is meant. */
    private boolean mayHideTheBackupsBranch(Lsn conflict) {
        boolean isMeant = goal.backup() != null
                || openConflict().isEmpty() && system.inventory().unexpired().size() == 1;
        return path.segmentAt(conflict, size).timeline().equals(path.timeline())
                && !(isMeant && goal.target().kind() == RecoveryTarget.Kind.IMMEDIATE);
    }

    private Optional<Conflict> openConflict() {
        return system.conflictOn(path.timeline()).filter(conflict -> Branches.isOpen(conflict, timelines));
    }

    /** The WAL between the conflict and the backup is gone, so only the backup's own branch can be restored from it. */
    private void requireBackupsBranch(List<BranchName> asked) {
        Conflict open = openConflict().orElse(null);
        if (asked.stream().anyMatch(name -> !isKeptAndLeft(name) && !isStored(name))) {
            throw new BackupElsewhere("backup " + backup.label() + " was made on another branch of WAL");
        }
        if (open != null && asked.isEmpty()) {
            throw new BranchUndecided(new RefusedForSafety(
                    "WAL before backup " + backup.label() + " was written more than once, from "
                            + open.refused().file()
                            + " on, so the backup may be that of a clone, or of a server before it was set back",
                    (open.stored() == null ? "" : "--branch " + open.stored() + " restores it. To decide for good, ")
                            + open.remedy()));
        }
    }

    /** Whether a person has kept this branch, and the backup was taken after the promotion that had to follow. */
    private boolean isKeptAndLeft(BranchName name) {
        return name.timeline().compareTo(backup.timeline()) < 0
                && system.conflictOn(name.timeline())
                        .filter(one -> one.isDecided() && one.refused().equals(name))
                        .isPresent();
    }

    private boolean isStored(BranchName name) {
        return await(contents(WalSegmentName.parse(name.file()))
                .any(content -> !content.isRival() && content.isNamed(name)));
    }

    /** Returns the beginnings of the segments on the path that have a rival. */
    private NavigableSet<Lsn> segmentsWithRivals(Lsn until) {
        NavigableSet<Lsn> twice = new TreeSet<>();
        for (WalSegmentName rival : system.rivalSegments()) {
            Lsn start = rival.start(size);
            if (start.isBefore(until) && legHolds(rival.timeline(), start)) {
                twice.add(start);
            }
        }
        return twice;
    }

    /** Returns whether a part of this segment belongs to the timeline on the path. */
    private boolean legHolds(TimelineId timeline, Lsn start) {
        return path.leg(timeline)
                .filter(leg -> leg.begin().isBefore(start.plus(size.bytes())))
                .filter(leg -> leg.end() == null || leg.end().isAfter(start))
                .isPresent();
    }

    /** Returns the beginnings of the segments that the user has named. */
    private List<Lsn> named(Lsn until) {
        return asked(until).stream()
                .map(name -> WalSegmentName.parse(name.file()).start(size))
                .toList();
    }

    /** Returns the names of segments that the user has given with {@code --branch}, without those after the target. */
    private List<BranchName> asked(Lsn until) {
        return goal.branches().stream()
                .filter(name -> WalSegmentName.isName(name.file()))
                .filter(name -> WalSegmentName.parse(name.file()).fits(size))
                .filter(name -> WalSegmentName.parse(name.file()).start(size).isBefore(until))
                .toList();
    }

    private WalBranch follow(WalReach wal, Lsn until, Lsn from, NavigableSet<Lsn> twice) {
        WalBranches tree = new WalBranches();
        for (Lsn start : starts(wal, until, from, twice)) {
            file(start)
                    .map(file -> new Level(start, file, awaitList(contents(file))))
                    .filter(level -> !level.contents().isEmpty())
                    .ifPresent(tree::add);
        }
        List<Level> levels = tree.levels();
        for (int i = 0; i < levels.size(); i++) {
            join(tree, levels.get(i), i + 1 < levels.size() ? levels.get(i + 1) : null, twice);
        }
        return new BranchDecision(backup, path, reading, tree, twice, asked(until), goal.target()).decide(wal);
    }

    /**
     * Returns the segments that must be read: those with several contents, their neighbours, and the first and the last one.
     */
    private NavigableSet<Lsn> starts(WalReach wal, Lsn until, Lsn from, NavigableSet<Lsn> twice) {
        Lsn last = from;
        if (wal.through() != null && wal.through().start(size).isAfter(last)) {
            last = wal.through().start(size);
        }
        if (!last.isBefore(until)) {
            last = until.plus(-1).alignedDown(size.bytes());
        }
        NavigableSet<Lsn> starts = new TreeSet<>(List.of(from, last));
        starts.addAll(named(until));
        for (Lsn start : twice.tailSet(from, true)) {
            starts.add(start);
            starts.add(start.plus(size.bytes()));
            starts.add(start.plus(-size.bytes()));
        }
        starts.removeIf(start -> start.isBefore(from) || !start.isBefore(until));
        return starts;
    }

    /**
     * Returns the file in which recovery reads a segment. If a newer timeline begins within the segment and has no file there
     * yet, recovery reads the older timeline's file. Source: PostgreSQL 17, {@code XLogFileReadAnyTLI} (xlogrecovery.c).
     */
    private Optional<WalSegmentName> file(Lsn start) {
        WalSegmentName file = path.segmentAt(start, size);
        return path.legs().stream()
                .map(TimelinePath.Leg::timeline)
                .filter(timeline -> timeline.compareTo(file.timeline()) <= 0 && legHolds(timeline, start))
                .sorted(Comparator.reverseOrder())
                .map(file::withTimeline)
                .filter(one -> system.wal().contains(one))
                .findFirst();
    }

    /** Emits each different content that the repository has of a segment. */
    private Flux<StoredContent> contents(WalSegmentName segment) {
        CatalogName name = new CatalogName.Segment(system.system(), segment);
        boolean isUnfinished = !system.unarchived().has(segment)
                && (system.wal().unfinishedEnd(segment).isPresent()
                        || system.isStreamed(segment, segment.start(size).plus(1), size));
        return catalog.contents(
                        segment.toString(),
                        name,
                        system.rivalsOf(segment),
                        rival -> forged.add(rival.objectName().value()))
                .switchIfEmpty(isUnfinished ? reading.unfinished(segment) : Mono.empty());
    }

    private void join(WalBranches tree, Level level, @Nullable Level next, NavigableSet<Lsn> twice) {
        if (next != null
                && next.start().equals(level.start().plus(size.bytes()))
                && (twice.contains(level.start()) || twice.contains(next.start()))) {
            reading.join(tree, level, next);
            return;
        }
        if (next != null
                && level.contents().size() == 1
                && next.contents().size() == 1
                && !timelines.reach(path, level.start()).end(size).isBefore(next.start())) {
            tree.join(level.contents().get(0), next.contents().get(0));
        }
        reading.join(tree, level, null);
    }
}
