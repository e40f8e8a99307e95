package io.tidemark.pipeline.restore.history;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.ReadableWal;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a restore can use of one system. It begins with the repository's {@link Inventory}, and the plan adds the segments that need a decision first:
 * those under pg_tde's encryption, conflicting WAL, streamed WAL, and the WAL that only the old cluster has. Only {@link #of}, {@link #follow} and {@link #addUnfinished} read. Not thread-safe.
 */
public final class Restorable {
    private final Inventory inventory;
    private final SegmentRuns wal;
    private final List<CatalogName> asFound;

    /** Conflicting backup labels and partial segments are left out, because no restore depends on them. */
    private final NavigableMap<WalSegmentName, List<CatalogName>> rivalSegments = new TreeMap<>();

    private final Map<TimelineId, List<CatalogName>> rivalHistories = new HashMap<>();
    private final AskedSegments asked = new AskedSegments();
    private List<Conflict> conflicts = List.of();
    private UnarchivedWal unarchived = new UnarchivedWal();
    private Map<WalSegmentName, RuntimeException> unreadPartials = Map.of();

    private Restorable(Inventory inventory, List<CatalogName> asFound) {
        this.inventory = inventory;
        this.wal = inventory.normalSegments().copy();
        this.asFound = new ArrayList<>(asFound);
        for (CatalogName.Rival name : inventory.rivalFiles()) {
            WalFileName file = WalFileName.parse(name.file()).orElse(null);
            if (file instanceof WalFileName.Segment segment) {
                rivalSegments
                        .computeIfAbsent(segment.name(), any -> new ArrayList<>())
                        .add(name);
            } else if (file instanceof WalFileName.History history) {
                rivalHistories
                        .computeIfAbsent(history.timeline(), any -> new ArrayList<>())
                        .add(name);
            }
        }
    }

    /** Lists the repository once, and returns its systems in their order. */
    public static List<Restorable> of(RestoreSource source) {
        Map<SystemIdentifier, List<CatalogName>> others = new HashMap<>();
        return Inventory.ofListing(
                        source.store().list(""),
                        source.objects(),
                        (system, name) -> others.computeIfAbsent(system, any -> new ArrayList<>())
                                .add(name))
                .stream()
                .map(inventory -> new Restorable(inventory, others.getOrDefault(inventory.system(), List.of())))
                .toList();
    }

    public Inventory inventory() {
        return inventory;
    }

    public AskedSegments asked() {
        return asked;
    }

    public SystemIdentifier system() {
        return inventory.system();
    }

    public ExpiredWal expiredWal() {
        return inventory.expiredWal();
    }

    public TimelineMarks marks() {
        return inventory.marks();
    }

    /** The segments that recovery can read. */
    public SegmentRuns wal() {
        return wal;
    }

    /** Objects with segments that the repository has only under pg_tde's encryption. Some of the segments may be partial. */
    public List<CatalogName> asFound() {
        return asFound;
    }

    /** The segments that were archived again with another content, by timeline and then by position. */
    public NavigableSet<WalSegmentName> rivalSegments() {
        return rivalSegments.navigableKeySet();
    }

    public List<CatalogName> rivalsOf(WalSegmentName segment) {
        return rivalSegments.getOrDefault(segment, List.of());
    }

    /** Synchronized, as is the next method, because the histories of several timelines are read at the same time. */
    synchronized List<CatalogName> rivalSegmentsOn(TimelineId timeline) {
        return rivalSegments.entrySet().stream()
                .filter(one -> one.getKey().timeline().equals(timeline))
                .flatMap(one -> one.getValue().stream())
                .toList();
    }

    synchronized void leaveOutRivals(Set<CatalogName> others) {
        rivalSegments.values().forEach(names -> names.removeAll(others));
        rivalSegments.values().removeIf(List::isEmpty);
    }

    List<CatalogName> rivalsOf(TimelineId history) {
        return rivalHistories.getOrDefault(history, List.of());
    }

    /** The part of {@link #wal} that is on this host, and not in the repository. */
    public UnarchivedWal unarchived() {
        return unarchived;
    }

    /** Removes the names that no segment of this cluster can have, and returns some of them. Called when the segment size is known. */
    public List<WalSegmentName> leaveOut(WalSegmentSize size) {
        Stream<WalSegmentName> found = asFound.stream().map(Restorable::segment).filter(segment -> !segment.fits(size));
        List<WalSegmentName> odd =
                Stream.concat(wal.leaveOut(size).stream(), found).sorted().toList();
        asFound.removeIf(name -> !segment(name).fits(size));
        rivalSegments.keySet().removeIf(segment -> !segment.fits(size));
        return odd;
    }

    static WalSegmentName segment(CatalogName asFound) {
        return requireNonNull(asFound.walSegment());
    }

    /** Adds a segment that the repository has only in another form. Does nothing if the normal form is there. */
    public void insert(WalSegmentName segment, WalSegmentSize size) {
        if (!wal.contains(segment)) {
            wal.add(segment, size.bytes());
        }
    }

    /** Adds the segments that only streamed pieces or {@code .partial} files hold. This comes last; see {@link ReadableWal#addTo}. */
    public void addUnfinished(Timelines timelines, Predicate<TimelineId> isNamed) {
        List<TimelineHistory> stored = timelines.histories().stream()
                .filter(history -> !unarchived.timelines().containsKey(history.timeline()))
                .toList();
        unreadPartials = ReadableWal.addTo(timelines, inventory, stored, isNamed);
    }

    /** Whether streamed pieces hold a segment up to a position. */
    public boolean isStreamed(WalSegmentName segment, Lsn until, WalSegmentSize size) {
        return ReadableWal.isStreamed(inventory, segment, until, size);
    }

    /**
     * Leaves out the conflicting WAL that a person has decided against, and returns the goal with the refused branches that a person has kept.
     * On a timeline for which the goal names a branch itself, no decision counts.
     */
    public RecoveryGoal follow(TimelineMarks decisions, RecoveryGoal goal) {
        conflicts = inventory.conflicts(decisions);
        List<BranchName> branches = new ArrayList<>(goal.branches());
        for (TimelineId timeline : decisions.branches().keySet()) {
            if (goal.branches().stream().noneMatch(named -> named.timeline().equals(timeline))) {
                Optional<Conflict> left = conflictOn(timeline);
                left.filter(Conflict::isDecided).map(Conflict::refused).ifPresent(branches::add);
                Predicate<String> isSettled =
                        file -> left.filter(one -> one.refused().file().compareTo(file) <= 0)
                                .isEmpty();
                rivalSegments
                        .keySet()
                        .removeIf(one -> one.timeline().equals(timeline) && isSettled.test(one.toString()));
                rivalHistories.keySet().removeIf(one -> one.equals(timeline) && isSettled.test(one + ".history"));
            }
        }
        return goal.withBranches(branches);
    }

    /** Returns the conflict on a timeline that {@link #follow} has found. A promotion may have decided it. */
    public Optional<Conflict> conflictOn(TimelineId timeline) {
        return conflicts.stream().filter(one -> one.timeline().equals(timeline)).findFirst();
    }

    /** Returns why the {@code .partial} file that stands for a segment cannot be used; empty if it can, or if there is none. */
    public Optional<RuntimeException> unreadPartial(WalSegmentName segment) {
        return Optional.ofNullable(unreadPartials.get(segment));
    }

    /** Adds the segments that only the cluster has which a restore replaces. */
    public void add(UnarchivedWal found, WalSegmentSize size) {
        unarchived = found;
        found.segments().keySet().forEach(segment -> insert(segment, size));
    }

    /** @param backups at least one, because it tells the size of segments */
    public Timelines timelines(Map<TimelineId, StoredHistory> histories, List<Header> backups) {
        return new Timelines(
                histories,
                wal,
                backups.stream().map(Header::timeline).toList(),
                backups.get(0).cluster().segmentSize());
    }
}
