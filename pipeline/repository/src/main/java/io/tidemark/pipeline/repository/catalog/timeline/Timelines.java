package io.tidemark.pipeline.repository.catalog.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The timelines of a cluster as a repository knows them: where each one branched off, when it began, and which WAL there is of it. */
public final class Timelines {
    private final TreeMap<TimelineId, StoredHistory> known;
    private final SegmentRuns wal;
    private final WalSegmentSize size;
    private final Set<TimelineId> abandoned;

    /**
     * @param wal only names that fit the size
     * @param backedUp the timelines on which backups lie. The first timeline has no history file, so only its backups and its WAL show that it exists
     */
    public Timelines(
            Map<TimelineId, StoredHistory> histories,
            SegmentRuns wal,
            Collection<TimelineId> backedUp,
            WalSegmentSize size) {
        this(new TreeMap<>(histories), wal, size, Set.of());
        if (hasWal(TimelineId.FIRST) || backedUp.contains(TimelineId.FIRST)) {
            known.putIfAbsent(TimelineId.FIRST, new StoredHistory(TimelineHistory.none(TimelineId.FIRST), null));
        }
    }

    private Timelines(
            TreeMap<TimelineId, StoredHistory> known, SegmentRuns wal, WalSegmentSize size, Set<TimelineId> abandoned) {
        this.known = known;
        this.wal = wal;
        this.size = size;
        this.abandoned = Set.copyOf(abandoned);
    }

    /** Returns the same timelines, of which a person has abandoned some. */
    public Timelines withAbandoned(Set<TimelineId> some) {
        return new Timelines(known, wal, size, some);
    }

    /** Returns the same timelines with other WAL. */
    public Timelines with(SegmentRuns other) {
        return new Timelines(known, other, size, abandoned);
    }

    /** Whether no restore ends on this timeline unless the user names it. A path may still lead through it. */
    public boolean isAbandoned(TimelineId timeline) {
        return abandoned.contains(timeline);
    }

    /** Whether the timeline is abandoned, and no timeline that is still wanted comes from it. */
    public boolean isDeadEnd(TimelineId timeline) {
        return isAbandoned(timeline)
                && known.values().stream()
                        .map(StoredHistory::history)
                        .noneMatch(other -> !isAbandoned(other.timeline())
                                && other.endOf(timeline).isPresent());
    }

    /** Returns the history of a timeline. Empty if its history file is missing; the first timeline needs none. */
    public Optional<StoredHistory> known(TimelineId timeline) {
        return Optional.ofNullable(known.get(timeline));
    }

    /** Returns the path that leads to a timeline; empty if its history is not known. */
    public Optional<TimelinePath> path(TimelineId timeline) {
        return known(timeline).map(found -> TimelinePath.of(found.history()));
    }

    public SegmentRuns wal() {
        return wal;
    }

    public WalSegmentSize size() {
        return size;
    }

    /** Newest first. PostgreSQL gives each new timeline a higher number than all that it knows. */
    public List<TimelineId> newestFirst() {
        return List.copyOf(known.descendingKeySet());
    }

    /** The timelines of which the repository has WAL but no history file, ascending. */
    public List<TimelineId> withoutHistory() {
        return wal.timelines().stream()
                .filter(timeline -> !known.containsKey(timeline) && !isAbandoned(timeline))
                .toList();
    }

    public boolean hasWal(TimelineId timeline) {
        return wal.extent(timeline).isPresent();
    }

    public WalReach reach(TimelinePath path, Lsn from) {
        return WalReach.along(path, from, size, wal);
    }

    /**
     * Whether a backup ends on a path. The number of its timeline does not show that: the path may lead through another timeline with that
     * number, such as production's in the repository of a copy.
     */
    public boolean isOn(Header backup, TimelinePath path) {
        return path.contains(backup)
                && (backup.timeline().equals(path.timeline())
                        || known(backup.timeline())
                                .map(StoredHistory::history)
                                .filter(stored -> !stored.ancestors().isEmpty())
                                .map(path.history()::descendsFrom)
                                .orElse(true));
    }

    /** Whether the path has all WAL that a backup needs itself. The backup of a stopped directory contains that WAL. */
    public boolean isWhole(Header backup, TimelinePath path) {
        return backup.origin() == BackupOrigin.STOPPED
                || replays(backup, path, backup.archivedUntil())
                || parentsCopy(path).isPresent() && reach(path, backup.redo()).inheritsEndOf(backup);
    }

    /** Returns the stored WAL of a path between two positions, with one span for each timeline, the oldest first. */
    public List<LogSpan> along(TimelinePath path, Lsn from, Lsn to) {
        Map<TimelineId, LogSpan> stored = new HashMap<>();
        path.legs().forEach(leg -> wal.extent(leg.timeline()).ifPresent(span -> stored.put(leg.timeline(), span)));
        return from.isBefore(to) ? LogSpan.between(path.stored(stored, size), from, to, size) : List.of();
    }

    /** Returns the spans without a gap or a break of a timeline, ascending. */
    public List<LogSpan> runs(TimelineId timeline) {
        List<LogSpan> runs = new ArrayList<>();
        for (LogSpan span : wal.spans(timeline, size)) {
            WalSegmentName first = span.first();
            for (WalSegmentName next :
                    wal.breaks().subSet(first, /* fromInclusive= */ false, span.last(), /* toInclusive= */ true)) {
                runs.add(new LogSpan(first, next.previous(size)));
                first = next;
            }
            runs.add(new LogSpan(first, span.last()));
        }
        return runs;
    }

    /** Returns the segment that recovery reads before this one, which may belong to an earlier timeline. */
    public WalSegmentName before(WalSegmentName segment) {
        return path(segment.timeline())
                .map(path -> path.segmentAt(segment.start(size).plus(-1), size))
                .orElseGet(() -> segment.previous(size));
    }

    /** Returns the histories of all known timelines. */
    public List<TimelineHistory> histories() {
        return known.values().stream().map(StoredHistory::history).toList();
    }

    /** Whether no WAL is missing on the path between a backup's redo position and another position. */
    public boolean replays(Header backup, TimelinePath path, Lsn until) {
        return !WalReach.unbroken(path, path.segmentAt(backup.redo(), size), size, wal)
                .lastPosition(size)
                .isBefore(until);
    }

    /** Returns the first and the last segment of a timeline that the path does not read to its end; empty if there is none. */
    public Optional<LogSpan> beside(TimelinePath path, TimelineId timeline) {
        return wal.from(WalSegmentName.of(
                timeline, path.leg(timeline).map(TimelinePath.Leg::end).orElse(Lsn.INVALID), size));
    }

    /** The timelines that have WAL which is not on the path, newest first, without abandoned ones. */
    public List<TimelineId> forksFrom(TimelinePath path) {
        return wal.timelines().descendingSet().stream()
                .filter(timeline -> !isAbandoned(timeline) && leaves(path, timeline))
                .toList();
    }

    /** Returns where the WAL of a span ends, whose last segment may be unfinished. */
    public Lsn endOf(LogSpan span) {
        return wal.unfinishedEnd(span.last()).orElseGet(() -> span.last().end(size));
    }

    private boolean leaves(TimelinePath path, TimelineId timeline) {
        Optional<TimelinePath.Leg> leg = path.leg(timeline);
        return wal.extent(timeline)
                .filter(all -> leg.isEmpty()
                        || leg.map(TimelinePath.Leg::end)
                                .filter(endOf(all)::isAfter)
                                .isPresent())
                .isPresent();
    }

    /**
     * Returns the first timeline that continues all WAL of this path's last timeline. Such a timeline began with a promotion of the newest state, and
     * not with a restore to the past. If it lacks its first segment, only the parent has the WAL of that segment, and it does not count.
     */
    public Optional<TimelinePath> continuing(TimelinePath path) {
        return forksOf(path)
                .filter(next -> !isDeadEnd(next.timeline()) && !leaves(next, path.timeline()))
                .filter(next -> parentsCopy(next)
                        .filter(copy -> !isOnOrAfter(next.timeline(), copy))
                        .isEmpty())
                .findFirst();
    }

    /** Whether this timeline or a later one has its own file for the positions of a segment. */
    private boolean isOnOrAfter(TimelineId first, WalSegmentName segment) {
        return wal.timelines().tailSet(first).stream().anyMatch(later -> wal.contains(segment.withTimeline(later)));
    }

    /** Returns the old timeline's segment with the branch point, if the path's last timeline lacks its own first segment and the old one has that WAL. */
    public Optional<WalSegmentName> parentsCopy(TimelinePath path) {
        return WalReach.parentsCopy(path, size, wal);
    }

    /** Returns the paths to all timelines that branch off from the last one of this path, oldest first. */
    public Stream<TimelinePath> forksOf(TimelinePath path) {
        return known.values().stream()
                .filter(one -> one.parent()
                        .filter(parent -> parent.timeline().equals(path.timeline()))
                        .isPresent())
                .map(one -> TimelinePath.of(one.history()));
    }

    /** Returns one line of text for each timeline. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        known.forEach((timeline, stored) -> lines.add("timeline " + timeline.number() + ": "
                + stored.parent()
                        .map(parent -> "from timeline " + parent.timeline().number() + " at " + parent.end() + ", ")
                        .orElse("")
                + wal.extent(timeline)
                        .map(all -> "WAL archived to " + endOf(all))
                        .orElse("no WAL archived")
                + (isAbandoned(timeline) ? ", abandoned" : "")));
        return lines;
    }
}
