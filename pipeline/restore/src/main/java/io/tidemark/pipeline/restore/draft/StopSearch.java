package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.restore.log.RecoveryStop;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.log.StopReading;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;

/**
 * Finds the record at which recovery stops, in the same way for every kind of target. It reads the segment with the target, and
 * goes back only as far as a DROP DATABASE may have begun that is still running there.
 */
final class StopSearch {

    /** How many segments before and after the target are looked at. */
    private static final int MOST_SEGMENTS = 256;

    /** DROP DATABASE waits for the checkpoint that is running, and for one of its own. Then it removes the files. */
    private static final int CHECKPOINTS = 3;

    private final ReplayedLog log;
    private final RecoveryGoal goal;
    private final Header backup;
    private final Lsn first;
    private final Lsn end;
    private final int size;

    /**
     * @param goal its target is a position if it was a transaction or a restore point that the archive has
     * @param end the end of the archived WAL
     */
    StopSearch(ReplayedLog log, RecoveryGoal goal, Header backup, Lsn end) {
        this.log = log;
        this.goal = goal;
        this.backup = backup;
        this.end = end;
        this.size = log.segmentSize().bytes();
        this.first = backup.redo().alignedDown(size);
    }

    /** WAL that is damaged is left to other checks, but a store that does not answer is an error. */
    RecoveryStop find() {
        if (!first.isBefore(end)) {
            return RecoveryStop.UNKNOWN;
        }
        try {
            Lsn segment = target().filter(end::isAfter).orElse(end.plus(-1)).alignedDown(size);
            return around(segment).stop();
        } catch (RuntimeException why) {
            if (!ReplayedSettings.isSkipped(why)) {
                throw why;
            }
            return RecoveryStop.UNKNOWN;
        }
    }

    /** Returns a position in the segment in which recovery stops. Empty if it goes on to the end. */
    private Optional<Lsn> target() {
        StopReading reading = reading();
        return switch (goal.target().kind()) {
            case LSN -> Optional.of(((RecoveryTarget.Position) goal.target()).lsn());
            case IMMEDIATE -> Optional.of(backup.stop().lsn());
            case TIME ->
                firstStart(log.search(
                        first,
                        end,
                        LogSpan.Order.OLDEST_FIRST,
                        facts -> facts.ends() != null
                                && reading.isPast(facts.ends().to())));
            case LATEST, XID, NAME -> Optional.empty();
        };
    }

    private Optional<Lsn> firstStart(Flux<ReplayedLog.Found> segments) {
        return awaitOptional(segments.next()).map(this::start);
    }

    /** Returns the lowest transaction ID of those that remove a database's files in this segment or soon after it. */
    private Optional<Long> oldestDrop(Lsn segment) {
        Lsn limit = segment.plus((long) MOST_SEGMENTS * size);
        AtomicInteger checkpoints = new AtomicInteger();
        return awaitOptional(log.search(
                        before(segment, 1),
                        limit.isBefore(end) ? limit : end,
                        LogSpan.Order.OLDEST_FIRST,
                        facts -> !facts.databaseRemovals().isEmpty()
                                || !facts.checkpoints().isEmpty())
                .takeUntil(found -> start(found).isAfter(segment)
                        && checkpoints.addAndGet(found.facts().checkpoints().size()) >= CHECKPOINTS)
                .flatMapIterable(found -> found.facts().databaseRemovals())
                .map(LogFacts.DatabaseRemoval::xid)
                .filter(xid -> xid != 0)
                .reduce(Math::min));
    }

    /** Reads from the last segment that has a commit, and that is older than the drop, up to the target. */
    private StopReading around(Lsn segment) {
        Optional<Long> drop = oldestDrop(segment);
        if (drop.isEmpty()) {
            StopReading near = read(segment, segment, segment);
            if (near.hasCommit()) {
                return near;
            }
        }
        Lsn earliest = before(segment, MOST_SEGMENTS);
        Optional<Lsn> from = firstStart(log.search(
                earliest,
                segment,
                LogSpan.Order.NEWEST_FIRST,
                facts -> facts.ends() != null
                        && facts.ends().commits() > 0
                        && (drop.isEmpty()
                                || facts.xids() != null && facts.xids().greatest() < drop.get())));
        Lsn begin = from.orElse(earliest);
        return read(begin, drop.isEmpty() ? lastOfTransactions(begin, segment) : segment, segment);
    }

    /**
     * Returns the last segment in which a transaction has written. DROP DATABASE gets a transaction ID right after its mark, so the later segments
     * have no mark. A vacuum leaves many of those. Source: PostgreSQL 15 to 19, {@code dropdb} (dbcommands.c).
     */
    private Lsn lastOfTransactions(Lsn from, Lsn last) {
        Lsn limit = last.plus(2L * size);
        return firstStart(log.search(
                        from,
                        limit.isBefore(end) ? limit : end,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.xids() != null))
                .orElse(from);
    }

    /** Reads a row of segments, and the last one. Reads one more if recovery does not stop in the last one: no record may begin there after the target. */
    private StopReading read(Lsn from, Lsn through, Lsn last) {
        StopReading reading = reading();
        for (Lsn at = from;
                !at.isAfter(last.plus(size)) && at.isBefore(end) && !reading.isReached();
                at = at.isBefore(through) || !at.isBefore(last) ? at.plus(size) : last) {
            awaitDone(log.records(log.segmentAt(at), reading));
        }
        return reading;
    }

    private StopReading reading() {
        return new StopReading(goal, backup.stop().lsn());
    }

    private Lsn before(Lsn segment, int segments) {
        return segment.plus(-Math.min((long) segments * size, segment.distanceFrom(first)));
    }

    private Lsn start(ReplayedLog.Found found) {
        return found.segment().start(log.segmentSize());
    }
}
