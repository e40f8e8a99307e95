package io.tidemark.pipeline.search.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.search.find.LogEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What can be restored from one repository, and what happened on each timeline.
 *
 * @param at when the repository was read
 * @param lanes one for each timeline: production last, and within each system the lowest timeline first
 * @param doubts messages about what could not be found out
 * @param abandoned the timelines that a person has abandoned
 * @param damage one message for each of the first damaged objects. The lanes leave out what depends on them
 * @param window the recovery window of production; null if it has none
 */
public record RecoveryMap(
        Instant at,
        List<Lane> lanes,
        List<Doubt> doubts,
        Map<SystemIdentifier, Set<TimelineId>> abandoned,
        Rehearsals rehearsals,
        List<String> damage,
        Production production,
        @Nullable Span window) {
    public RecoveryMap {
        abandoned = Map.copyOf(abandoned);
        lanes = List.copyOf(lanes);
        doubts = List.copyOf(doubts);
        damage = List.copyOf(damage);
    }

    /**
     * One timeline.
     *
     * @param fork where the timeline begins; null for the first one, or if its history file is missing
     * @param from when its WAL begins; null if it has none
     * @param lastCommit the last archived commit; null if there is none
     * @param spans the periods that can be restored, ascending
     * @param gaps missing or damaged WAL, ascending
     * @param drops what was dropped or truncated, ascending
     */
    public record Lane(
            SystemIdentifier system,
            TimelineId timeline,
            @Nullable Fork fork,
            @Nullable Instant from,
            @Nullable Instant lastCommit,
            List<Span> spans,
            List<Gap> gaps,
            List<Backup> backups,
            List<RestorePoint> restorePoints,
            List<KeyRotation> keyRotations,
            List<LogEvent> drops) {
        /** Without drops. */
        public Lane(
                SystemIdentifier system,
                TimelineId timeline,
                @Nullable Fork fork,
                @Nullable Instant from,
                @Nullable Instant lastCommit,
                List<Span> spans,
                List<Gap> gaps,
                List<Backup> backups,
                List<RestorePoint> restorePoints,
                List<KeyRotation> keyRotations) {
            this(
                    system,
                    timeline,
                    fork,
                    from,
                    lastCommit,
                    spans,
                    gaps,
                    backups,
                    restorePoints,
                    keyRotations,
                    List.of());
        }

        public Lane {
            drops = List.copyOf(drops);
            spans = List.copyOf(spans);
            gaps = List.copyOf(gaps);
            backups = List.copyOf(backups);
            restorePoints = List.copyOf(restorePoints);
            keyRotations = List.copyOf(keyRotations);
        }

        Lane with(List<KeyRotation> rotations) {
            return new Lane(
                    system, timeline, fork, from, lastCommit, spans, gaps, backups, restorePoints, rotations, drops);
        }

        /** Makes the last period end where the recovery window does, if the window ends in it or after it. */
        private Lane until(Instant end) {
            List<Span> all = new ArrayList<>(spans);
            if (!all.isEmpty() && !all.get(all.size() - 1).from().isAfter(end)) {
                all.add(new Span(all.remove(all.size() - 1).from(), end));
            }
            return new Lane(
                    system, timeline, fork, from, lastCommit, all, gaps, backups, restorePoints, keyRotations, drops);
        }

        Lane withDrops(List<LogEvent> found) {
            return new Lane(
                    system, timeline, fork, from, lastCommit, spans, gaps, backups, restorePoints, keyRotations, found);
        }

        /** Returns the restore points that are drawn. Those of {@code check} would fill the picture. */
        public List<RestorePoint> pointsOfUsers() {
            return restorePoints.stream()
                    .filter(point -> !point.name().startsWith(LogFacts.POINT_OF_CHECK))
                    .toList();
        }

        public boolean isRestorable(Instant moment) {
            return spans.stream().anyMatch(span -> span.contains(moment));
        }

        /** Returns all known moments of this timeline. */
        public Stream<Instant> moments() {
            return Stream.of(
                            Stream.of(from, lastCommit).filter(Objects::nonNull),
                            spans.stream().flatMap(span -> Stream.of(span.from(), span.until())),
                            gaps.stream().flatMap(gap -> Stream.of(gap.from(), gap.until())),
                            backups.stream().map(Backup::end),
                            restorePoints.stream().map(RestorePoint::at),
                            keyRotations.stream().map(KeyRotation::at),
                            drops.stream().map(LogEvent::time))
                    .flatMap(all -> all);
        }
    }

    /**
     * The beginning of a timeline, when a server was promoted.
     *
     * @param lsn where the new timeline begins
     * @param left the last known moment of the parent that belongs to the new timeline. After a recovery to an earlier time, it
     *     is long before {@code promoted}.
     * @param promoted when the new timeline began
     */
    public record Fork(TimelineId parent, Lsn lsn, Instant left, Instant promoted) {}

    /** A period of which every moment can be restored, including both ends. */
    public record Span(Instant from, Instant until) {
        boolean contains(Instant at) {
            return !at.isBefore(from) && !at.isAfter(until);
        }
    }

    /**
     * WAL that cannot be replayed, although later WAL exists.
     *
     * @param from the last commit before the gap
     * @param until the first commit after it
     */
    public record Gap(
            Instant from, Instant until, WalSegmentName first, WalSegmentName last, long segments, GapCause cause) {}

    /**
     * @param end the first moment to which this backup can be restored
     * @param expiring when it may be deleted; null if no deletion is planned
     * @param note what a person has written about it; null for nothing
     */
    public record Backup(
            BackupLabel label,
            BackupKind kind,
            Instant end,
            @Nullable Instant expiring,
            @Nullable String note) {}

    /** Made by {@code pg_create_restore_point}. The name can be any text, and several restore points can have the same name. */
    public record RestorePoint(Instant at, Lsn lsn, String name) {}

    /**
     * A rotation of pg_tde's principal key, for the server or for a database.
     *
     * @param at when the first WAL after the rotation was archived
     * @param node the server on which it happened
     */
    public record KeyRotation(Instant at, Node node, String provider, String key) {}

    /** Returns the same map with what a later look has found. */
    public RecoveryMap with(Production now, @Nullable RecoveryWindow found, Rehearsals rehearsed) {
        if (found == null || found.from() == null || found.until() == null) {
            return new RecoveryMap(at, lanes, doubts, abandoned, rehearsed, damage, now, null);
        }
        Span span = new Span(found.from(), found.until());
        WalSegmentName last = found.newestWal();
        Predicate<Lane> isNewest =
                lane -> now.is(lane.system()) && last != null && lane.timeline().equals(last.timeline());
        // Until a new timeline has a commit, the window may end with a backup of its parent.
        Optional<TimelineId> parent = lanes.stream()
                .filter(isNewest)
                .flatMap(lane -> Stream.ofNullable(lane.fork()))
                .filter(fork -> fork.promoted().isAfter(span.until()))
                .map(Fork::parent)
                .findFirst();
        Predicate<Lane> isShortParent = lane -> now.is(lane.system())
                && parent.equals(Optional.of(lane.timeline()))
                && lane.spans().stream().allMatch(one -> one.until().isBefore(span.until()));
        List<Lane> all = lanes.stream()
                .map(lane -> isNewest.or(isShortParent).test(lane) ? lane.until(span.until()) : lane)
                .toList();
        return new RecoveryMap(at, all, doubts, abandoned, rehearsed, damage, now, span);
    }

    public RecoveryMap with(Rehearsals rehearsed) {
        return new RecoveryMap(at, lanes, doubts, abandoned, rehearsed, damage, production, window);
    }

    /** Returns the recovery window of production. */
    public Optional<Span> newest() {
        return Optional.ofNullable(window);
    }

    /** Returns the lanes of production. */
    public Stream<Lane> ownLanes() {
        return lanes.stream().filter(lane -> production.current() == null || production.is(lane.system()));
    }

    public boolean isAbandoned(Lane lane) {
        return abandoned.getOrDefault(lane.system(), Set.of()).contains(lane.timeline());
    }

    /** Returns the timeline from which another one branched off. */
    public Optional<Lane> parent(Lane lane) {
        Fork fork = lane.fork();
        return fork == null
                ? Optional.empty()
                : lanes.stream()
                        .filter(other -> other.system().equals(lane.system())
                                && other.timeline().equals(fork.parent()))
                        .findFirst();
    }

    public Optional<Instant> lastCommit() {
        return ownLanes().map(Lane::lastCommit).filter(Objects::nonNull).max(Comparator.naturalOrder());
    }

    /** Returns whether the repository has the history of more than one PostgreSQL cluster, for example after pg_upgrade. */
    public boolean hasManySystems() {
        return production.systems().size() > 1
                || lanes.stream().map(Lane::system).distinct().count() > 1;
    }

    /** @param detail may name objects and hosts, so the service's page leaves it out; empty if there is none */
    public record Doubt(String subject, String detail) {
        @Override
        public String toString() {
            return detail.isEmpty() ? subject : subject + ": " + detail;
        }
    }
}
