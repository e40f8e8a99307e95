package io.tidemark.pipeline.inspect.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Node;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.inspect.find.LogEvent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What can be restored from one repository, and what happened on each timeline.
 *
 * @param at when the repository was read
 * @param lanes one for each timeline: the oldest cluster first, and within it the lowest timeline
 * @param doubts messages about what could not be found out
 * @param abandoned the timelines that a person has abandoned
 * @param damage one message for each of the first damaged objects. The lanes leave out what depends on them
 */
public record RecoveryMap(
        Instant at,
        List<Lane> lanes,
        List<String> doubts,
        Map<SystemIdentifier, Set<TimelineId>> abandoned,
        Rehearsals rehearsals,
        List<String> damage) {

    /** Without abandoned timelines. */
    public RecoveryMap(Instant at, List<Lane> lanes, List<String> doubts) {
        this(at, lanes, doubts, Map.of(), Rehearsals.NONE, List.of());
    }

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

        Lane withDrops(List<LogEvent> found) {
            return new Lane(
                    system, timeline, fork, from, lastCommit, spans, gaps, backups, restorePoints, keyRotations, found);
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

    /** Why WAL cannot be replayed. */
    public enum Cause {
        MISSING,
        /** The segment is corrupt, or a record in it is damaged. */
        DAMAGED
    }

    /**
     * WAL that cannot be replayed, although later WAL exists.
     *
     * @param from the last commit before the gap
     * @param until the first commit after it
     */
    public record Gap(
            Instant from, Instant until, WalSegmentName first, WalSegmentName last, long segments, Cause cause) {}

    /**
     * @param end the first moment to which this backup can be restored
     * @param expiring when it may be deleted; null if no deletion is planned
     */
    public record Backup(
            BackupLabel label,
            BackupKind kind,
            Instant end,
            @Nullable Instant expiring) {}

    /** Made by {@code pg_create_restore_point}. The name can be any text, and several restore points can have the same name. */
    public record RestorePoint(Instant at, Lsn lsn, String name) {}

    /**
     * A rotation of pg_tde's principal key, for the server or for a database.
     *
     * @param at when the first WAL after the rotation was archived
     * @param node the server on which it happened
     */
    public record KeyRotation(Instant at, Node node, String provider, String key) {}

    /** Returns the newest timeline of the newest cluster that is not abandoned; empty if the repository has none. */
    public Optional<Lane> current() {
        return lanes.stream().filter(lane -> !isAbandoned(lane)).reduce((older, newer) -> newer);
    }

    public boolean isAbandoned(Lane lane) {
        return abandoned.getOrDefault(lane.system(), Set.of()).contains(lane.timeline());
    }

    /** Returns the newest period that can be restored on the newest timeline. */
    public Optional<Span> newest() {
        return current()
                .filter(lane -> !lane.spans().isEmpty())
                .map(lane -> lane.spans().get(lane.spans().size() - 1));
    }

    /** Returns the moment from which every later moment can be restored, across all timelines on the way to the newest one. */
    public Optional<Instant> unbrokenSince() {
        Optional<Span> span = newest();
        Optional<Lane> lane = current();
        while (span.isPresent() && lane.isPresent()) {
            Fork fork = lane.get().fork();
            lane = parent(lane.get());
            if (fork == null || lane.isEmpty() || !span.get().from().equals(fork.promoted())) {
                break;
            }
            Optional<Span> before = lane.get().spans().stream()
                    .filter(one -> one.contains(fork.left()))
                    .findFirst();
            if (before.isEmpty()) {
                break;
            }
            span = before;
        }
        return span.map(Span::from);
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
        return lanes.stream().map(Lane::lastCommit).filter(Objects::nonNull).max(Comparator.naturalOrder());
    }

    /** Returns whether the repository has the history of more than one PostgreSQL cluster, for example after pg_upgrade. */
    public boolean hasManySystems() {
        return lanes.stream().map(Lane::system).distinct().count() > 1;
    }
}
