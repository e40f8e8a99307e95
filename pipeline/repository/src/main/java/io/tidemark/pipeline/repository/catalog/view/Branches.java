package io.tidemark.pipeline.repository.catalog.view;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.branch.KeptBranch;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what conflicting WAL means for the stored segments and the backups.
 *
 * <p>A conflict is open until a person keeps the stored branch, or until a promotion continues one of the two. While it is open, nothing after its
 * first segment is certain to be production's. If the refused server was promoted, the stored segments have a break where its own ones go on. A
 * recovery gets over that break with the conflicting WAL, but not from a backup of the other server.
 */
public final class Branches {

    private final Timelines timelines;
    private final List<Conflict> open;
    private final Predicate<Header> isUnplaced;
    private final SortedMap<WalSegmentName, ReplayStops.Stop> stops;
    /** Where the stored segments change from the other server to the promoted one. */
    private final Map<WalSegmentName, Conflict> bridged = new HashMap<>();

    /** @param found given */
    Branches(
            Timelines timelines,
            List<Conflict> conflicts,
            Inventory system,
            SortedMap<WalSegmentName, ReplayStops.Stop> found) {
        this.timelines = timelines;
        this.isUnplaced = backup -> isUnplaced(backup, system, system.marks(), List.of());
        this.open = conflicts.stream().filter(one -> isOpen(one, timelines)).toList();
        this.stops = found;
        Set<String> twice =
                system.rivalFiles().stream().map(CatalogName.Rival::file).collect(Collectors.toSet());
        for (Conflict conflict : conflicts) {
            if (open.contains(conflict)) {
                stops.keySet().removeIf(one -> isIn(conflict, one));
                if (conflict.beginsAnew()) {
                    stops.put(conflict.first(), new ReplayStops.Stop(GapCause.BREAK, ""));
                }
            } else if (!conflict.beginsAnew()) {
                stops.forEach((segment, stop) -> {
                    if (stop.cause() == GapCause.BREAK
                            && Stream.of(segment, timelines.before(segment))
                                    .anyMatch(one -> isIn(conflict, one) && twice.contains(one.toString()))) {
                        bridged.put(segment, conflict);
                    }
                });
            }
        }
        stops.keySet().removeAll(bridged.keySet());
    }

    private static boolean isIn(Conflict conflict, WalSegmentName segment) {
        return segment.timeline().equals(conflict.timeline()) && segment.compareTo(conflict.first()) >= 0;
    }

    /** Whether no timeline that is still wanted goes on from one of the branches. */
    public static boolean isOpen(Conflict conflict, Timelines timelines) {
        return conflict.first().fits(timelines.size())
                && timelines.histories().stream()
                        .filter(history -> !timelines.isAbandoned(history.timeline()))
                        .flatMap(history -> history.endOf(conflict.timeline()).stream())
                        .allMatch(left -> left.isBefore(conflict.first().start(timelines.size())));
    }

    /** Returns a conflict because of which a recovery along a path may replay other WAL after a position than the stored one. Blocks. */
    public static Optional<Conflict> firstInDoubt(Inventory system, TimelinePath path, Lsn from, WalSegmentSize size) {
        Set<TimelineId> twice = system.rivalFiles().stream()
                .map(CatalogName.Rival::file)
                .filter(WalSegmentName::isName)
                .map(WalSegmentName::parse)
                .filter(one -> one.timeline().equals(path.timeline())
                        || one.fits(size)
                                && one.end(size).isAfter(from)
                                && path.segmentAt(one.start(size), size).equals(one))
                .map(WalSegmentName::timeline)
                .collect(Collectors.toSet());
        return twice.isEmpty()
                ? Optional.empty()
                : system.conflicts(system.marks()).stream()
                        .filter(one -> twice.contains(one.timeline()))
                        .findFirst();
    }

    /**
     * Whether a backup lies after a conflict of which this repository has no conflicting WAL. Such a repository may have got each segment and each
     * backup from another one of the servers, and cannot tell which branch the backup is on.
     *
     * @param named the branches that a user has asked for
     */
    public static boolean isUnplaced(Header backup, Inventory system, TimelineMarks decisions, List<BranchName> named) {
        KeptBranch kept = decisions.branches().get(backup.timeline());
        return (kept != null && kept.disputes(backup)
                        || named.stream().anyMatch(one -> Conflict.disputes(one.file(), backup)))
                && system.rivalFiles().stream()
                        .noneMatch(rival -> rival.timeline().equals(backup.timeline()));
    }

    public List<Conflict> open() {
        return open;
    }

    /** Returns the open conflict that a recovery to the end of a path would meet. */
    public Optional<Conflict> openOn(TimelinePath path) {
        return open.stream()
                .filter(one -> one.timeline().equals(path.timeline()))
                .findFirst();
    }

    /** Returns the segments at which replay ends. A border between two branches is not among them, because the restore chooses one branch. */
    public SortedMap<WalSegmentName, ReplayStops.Stop> stops() {
        return Collections.unmodifiableSortedMap(stops);
    }

    /** Whether a backup may belong to another server than production. */
    public boolean disputes(Header backup) {
        return isUnplaced.test(backup)
                || open.stream().anyMatch(one -> one.disputes(backup))
                || bridged.entrySet().stream()
                        .anyMatch(one -> one.getValue().disputes(backup)
                                && !backup.stop().lsn().isAfter(one.getKey().start(timelines.size())));
    }

    /** Returns a model without the disputed backups, the WAL of open conflicts, and the stops. */
    RecoveryModel without(RecoveryModel model) {
        SegmentRuns wal = model.timelines().wal().copy();
        open.forEach(conflict -> wal.removeFrom(conflict.first()));
        stops.forEach((segment, stop) -> {
            if (stop.cause() == GapCause.BREAK && wal.contains(segment)) {
                wal.addBreak(segment);
            } else {
                wal.addBroken(segment);
            }
        });
        return new RecoveryModel(
                model.timelines().with(wal),
                model.backups().stream().filter(backup -> !disputes(backup)).toList());
    }
}
