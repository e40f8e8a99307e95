package io.tidemark.pipeline.restore.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.SourceLost;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.sinks.StoreUnavailable;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the record at which recovery stops, in the same way for every kind of target. It reads the segment with the target, and
 * goes back only as far as a DROP DATABASE may have begun that is still running there.
 */
public final class StopSearch {

    /** How many segments before and after the target are looked at. */
    private static final int MOST_SEGMENTS = 256;

    /** DROP DATABASE waits for the checkpoint that is running, and for one of its own. Then it removes the files. */
    private static final int CHECKPOINTS = 3;

    private final ReplayedLog log;
    private final RestoreRequest request;
    private final Header backup;
    private final Lsn first;
    private final Lsn end;
    private final int size;

    /**
     * @param request its target is a position if it was a transaction or a restore point that the archive has
     * @param end the end of the archived WAL
     */
    public StopSearch(ReplayedLog log, RestoreRequest request, Header backup, Lsn end) {
        this.log = log;
        this.request = request;
        this.backup = backup;
        this.end = end;
        this.size = log.segmentSize().bytes();
        this.first = backup.redo().alignedDown(size);
    }

    /** Emits once. WAL that is damaged is left to other checks, but a store that does not answer is an error. */
    public Mono<RecoveryStop> find() {
        if (!first.isBefore(end)) {
            return Mono.just(RecoveryStop.UNKNOWN);
        }
        return segmentOfTarget()
                .flatMap(segment -> oldestDrop(segment).flatMap(xid -> around(segment, xid)))
                .map(StopReading::stop)
                .onErrorResume(why -> SourceLost.isWhy(why) && !(why instanceof StoreUnavailable), why -> Mono.empty())
                .defaultIfEmpty(RecoveryStop.UNKNOWN);
    }

    /** Emits the beginning of the segment in which recovery stops, or else of the last one. */
    private Mono<Lsn> segmentOfTarget() {
        Mono<Lsn> position = switch (request.target().kind()) {
            case LSN -> Mono.just(((RecoveryTarget.Position) request.target()).lsn());
            case IMMEDIATE -> Mono.just(backup.stop().lsn());
            case TIME -> {
                StopReading reading = reading();
                yield log.search(
                                first,
                                end,
                                LogSpan.Order.OLDEST_FIRST,
                                facts -> facts.ends() != null
                                        && reading.isPast(facts.ends().to()))
                        .next()
                        .map(this::start);
            }
            case LATEST, XID, NAME -> Mono.empty();
        };
        return position.filter(end::isAfter).defaultIfEmpty(end.plus(-1)).map(lsn -> lsn.alignedDown(size));
    }

    /** Emits the lowest transaction ID of those that remove a database's files in this segment or soon after it. */
    private Mono<OptionalLong> oldestDrop(Lsn segment) {
        Lsn limit = segment.plus((long) MOST_SEGMENTS * size);
        AtomicInteger checkpoints = new AtomicInteger();
        return log.search(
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
                .reduce(Math::min)
                .map(OptionalLong::of)
                .defaultIfEmpty(OptionalLong.empty());
    }

    /** Reads from the last segment that has a commit, and that is older than the drop, up to the target. */
    private Mono<StopReading> around(Lsn segment, OptionalLong drop) {
        Lsn earliest = before(segment, MOST_SEGMENTS);
        Mono<StopReading> further = log.search(
                        earliest,
                        segment,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.ends() != null
                                && facts.ends().commits() > 0
                                && (drop.isEmpty()
                                        || facts.xids() != null && facts.xids().greatest() < drop.getAsLong()))
                .next()
                .map(this::start)
                .defaultIfEmpty(earliest)
                .flatMap(from -> read(from, segment));
        return drop.isPresent()
                ? further
                : read(segment, segment).filter(StopReading::hasCommit).switchIfEmpty(further);
    }

    /** Reads one more segment if recovery does not stop in the last one: no record may begin there after the target. */
    private Mono<StopReading> read(Lsn from, Lsn last) {
        StopReading reading = reading();
        return Flux.range(0, (int) (last.distanceFrom(from) / size) + 2)
                .map(number -> from.plus((long) number * size))
                .transform(inTurn(at -> at.isBefore(end) && !reading.isReached()
                        ? log.records(log.segmentAt(at), reading)
                        : Mono.<WalEnd>empty()))
                .then(Mono.just(reading));
    }

    private StopReading reading() {
        return new StopReading(request, backup.stop().lsn());
    }

    private Lsn before(Lsn segment, int segments) {
        return segment.plus(-Math.min((long) segments * size, segment.distanceFrom(first)));
    }

    private Lsn start(ReplayedLog.Found found) {
        return found.segment().start(log.segmentSize());
    }
}
