package io.tidemark.pipeline.restore.history;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.wal.TimelineHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The timelines of a cluster as a repository knows them: where each one branched off, when it began, and which WAL there is of
 * it.
 */
public final class Timelines {
    private final TreeMap<TimelineId, Known> known = new TreeMap<>();
    private final Map<TimelineId, SegmentRuns> wal;
    private final WalSegmentSize size;
    private final Set<TimelineId> abandoned;

    /**
     * A timeline and its history.
     *
     * @param begun when the history file was archived, which is soon after the promotion; null if that is not
     *     known, as for the first timeline, which has no history file
     */
    public record Known(TimelineHistory history, @Nullable Instant begun) {}

    /**
     * @param backedUp the timelines on which backups lie. The first timeline has no history file, so only its backups and its
     *     WAL show that it exists
     */
    public Timelines(
            Map<TimelineId, Known> histories,
            Map<TimelineId, SegmentRuns> wal,
            TreeSet<TimelineId> backedUp,
            WalSegmentSize size) {
        this.wal = new HashMap<>(wal);
        this.size = size;
        this.abandoned = Set.of();
        known.putAll(histories);
        TimelineId first = TimelineId.FIRST;
        if (wal.containsKey(first) || backedUp.contains(first)) {
            known.putIfAbsent(first, new Known(TimelineHistory.none(first), null));
        }
    }

    private Timelines(Timelines all, Set<TimelineId> abandoned) {
        this.wal = all.wal;
        this.size = all.size;
        this.abandoned = Set.copyOf(abandoned);
        known.putAll(all.known);
    }

    /** Returns the same timelines, of which a person has abandoned some. */
    public Timelines withAbandoned(Set<TimelineId> some) {
        return new Timelines(this, some);
    }

    /** Whether no restore ends on this timeline unless the user names it. A path may still lead through it. */
    public boolean isAbandoned(TimelineId timeline) {
        return abandoned.contains(timeline);
    }

    /** Whether the timeline is abandoned, and no timeline that is still wanted comes from it. */
    boolean isDeadEnd(TimelineId timeline) {
        return isAbandoned(timeline)
                && known.values().stream()
                        .map(Known::history)
                        .noneMatch(other -> !isAbandoned(other.timeline())
                                && other.endOf(timeline).isPresent());
    }

    Optional<Known> known(TimelineId timeline) {
        return Optional.ofNullable(known.get(timeline));
    }

    /** Returns the first and the last segment of a timeline that the path does not read to its end; empty if there is none. */
    Optional<LogSpan> beside(TimelinePath path, TimelineId timeline) {
        Lsn fork = path.leg(timeline).map(TimelinePath.Leg::end).orElse(Lsn.INVALID);
        return Optional.ofNullable(wal.get(timeline))
                .flatMap(runs -> runs.firstFrom(WalSegmentName.of(timeline, fork, size))
                        .map(first -> new LogSpan(first, runs.last().orElseThrow())));
    }

    public WalSegmentSize size() {
        return size;
    }

    /** Newest first. PostgreSQL gives each new timeline a higher number than all that it knows. */
    List<TimelineId> newestFirst() {
        return List.copyOf(known.descendingKeySet());
    }

    /** Returns the path that leads to a timeline. Empty if its history file is missing; the first timeline needs none. */
    public Optional<TimelinePath> path(TimelineId timeline) {
        return Optional.ofNullable(known.get(timeline)).map(found -> TimelinePath.of(found.history()));
    }

    /** The timelines of which the repository has WAL but no history file. */
    List<TimelineId> withoutHistory() {
        return wal.keySet().stream()
                .filter(timeline -> !known.containsKey(timeline) && !isAbandoned(timeline))
                .sorted()
                .toList();
    }

    /** Returns when a timeline began. Empty for the first timeline. */
    Optional<Instant> begun(TimelineId timeline) {
        return Optional.ofNullable(known.get(timeline)).map(Known::begun);
    }

    public WalReach reach(TimelinePath path, Lsn from) {
        return WalReach.along(path, from, size, wal);
    }

    /** The timelines that have WAL which is not on the path, newest first, without abandoned ones. */
    List<TimelineId> forksFrom(TimelinePath path) {
        List<TimelineId> branches = new ArrayList<>();
        for (Map.Entry<TimelineId, SegmentRuns> entry :
                new TreeMap<>(wal).descendingMap().entrySet()) {
            Optional<WalSegmentName> last = entry.getValue().last();
            if (last.isPresent() && !isAbandoned(entry.getKey()) && leaves(path, entry.getKey(), last.get())) {
                branches.add(entry.getKey());
            }
        }
        return branches;
    }

    private boolean leaves(TimelinePath path, TimelineId timeline, WalSegmentName last) {
        Optional<TimelinePath.Leg> leg = path.leg(timeline);
        if (leg.isEmpty()) {
            return true;
        }
        Lsn end = leg.get().end();
        return end != null && last.end(size).isAfter(end);
    }

    boolean hasWal(TimelineId timeline) {
        SegmentRuns runs = wal.get(timeline);
        return runs != null && !runs.isEmpty();
    }

    /**
     * Returns the first timeline that continues all WAL of this path's last timeline. Such a timeline began with a promotion of
     * the newest state, and not with a restore to the past.
     */
    Optional<TimelinePath> continuing(TimelinePath path) {
        return forksOf(path)
                .filter(next -> !isDeadEnd(next.timeline()))
                .filter(next -> {
                    SegmentRuns runs = wal.get(path.timeline());
                    Optional<WalSegmentName> last = runs == null ? Optional.empty() : runs.last();
                    return last.isEmpty() || !leaves(next, path.timeline(), last.get());
                })
                .findFirst();
    }

    /** Returns the paths to all timelines that branch off from the last one of this path, oldest first. */
    public Stream<TimelinePath> forksOf(TimelinePath path) {
        return known.tailMap(path.timeline(), /* inclusive= */ false).values().stream()
                .map(one -> TimelinePath.of(one.history()))
                .filter(next -> {
                    List<TimelinePath.Leg> legs = next.legs();
                    return legs.size() > 1
                            && legs.get(legs.size() - 2).timeline().equals(path.timeline());
                });
    }

    /** Returns one line of text for each timeline. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<TimelineId, Known> entry : known.entrySet()) {
            StringBuilder line =
                    new StringBuilder("timeline ").append(entry.getKey().number());
            List<TimelineHistory.Ancestor> ancestors =
                    entry.getValue().history().ancestors();
            if (!ancestors.isEmpty()) {
                TimelineHistory.Ancestor parent = ancestors.get(ancestors.size() - 1);
                line.append(": from timeline ").append(parent.timeline().number());
                line.append(" at ").append(parent.end());
            }
            SegmentRuns runs = wal.get(entry.getKey());
            line.append(ancestors.isEmpty() ? ": " : ", ");
            if (runs == null || runs.isEmpty()) {
                line.append("no WAL archived");
            } else {
                line.append("WAL archived to ").append(runs.last().orElseThrow().end(size));
            }
            lines.add(line + (isAbandoned(entry.getKey()) ? ", abandoned" : ""));
        }
        return lines;
    }
}
