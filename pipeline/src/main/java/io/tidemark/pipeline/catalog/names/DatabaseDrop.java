package io.tidemark.pipeline.catalog.names;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.heap.InvalidDatabase;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the records of a DROP DATABASE. PostgreSQL first marks the database as invalid, which takes effect at once. Then it
 * waits for a checkpoint, removes the files, and commits.
 */
final class DatabaseDrop {
    /** The value of {@code PgStat_Kind} for a database. */
    private static final int STATISTICS_OF_DATABASE = 1;

    private final ArchivedLog log;
    private final WalSegmentName segment;
    private final LogFacts.DatabaseRemoval removal;

    /** @param segment contains the record that removes the files */
    DatabaseDrop(ArchivedLog log, WalSegmentName segment, LogFacts.DatabaseRemoval removal) {
        this.log = log;
        this.segment = segment;
        this.removal = removal;
    }

    /** Returns the time of the commit; empty if it is not in the archive. */
    Mono<Instant> committed() {
        return Flux.just(segment, segment.next(log.segmentSize()))
                .transform(inTurn(one -> first(one, this::commit), 1))
                .next();
    }

    private @Nullable Instant commit(WalRecord record) {
        return record.xid() == removal.xid()
                        && MainData.of(record) instanceof XactData.Commit commit
                        && commit.completion().droppedStatistics().stream()
                                .anyMatch(one ->
                                        one.kind() == STATISTICS_OF_DATABASE && one.database() == removal.database())
                ? commit.completion().time()
                : null;
    }

    /**
     * Returns the position up to which the database is complete.
     *
     * @param way spans of one path through the timelines, the oldest first
     */
    Mono<Lsn> begin(List<LogSpan> way) {
        List<WalSegmentName> back = way.stream()
                .flatMap(span -> span.names(log.segmentSize(), LogSpan.Order.OLDEST_FIRST))
                .takeWhile(one -> !segment.start(log.segmentSize()).isBefore(one.start(log.segmentSize())))
                .toList();
        return Flux.range(1, back.size())
                .map(i -> back.get(back.size() - i))
                .transform(inTurn(one -> log.of(one).onErrorResume(ObjectMissing.class, missing -> Mono.empty()), 1))
                // Search further back than the transaction's first record with an ID: the mark may be older.
                .takeUntil(one -> {
                    LogFacts.XidRange xids = one.facts().xids();
                    return xids != null && xids.greatest() < removal.xid();
                })
                .transform(inTurn(one -> first(one.segment(), this::mark), 1))
                .next()
                // Minor versions before May 2023 write no mark. Then the database is complete until its files are
                // removed.
                .defaultIfEmpty(removal.lsn());
    }

    private @Nullable Lsn mark(WalRecord record) {
        return record.start().lsn().isBefore(removal.lsn())
                        && InvalidDatabase.of(record).orElse(0) == removal.database()
                ? record.start().lsn()
                : null;
    }

    private <T> Mono<T> first(WalSegmentName in, Function<WalRecord, @Nullable T> wanted) {
        return Mono.defer(() -> {
            AtomicReference<@Nullable T> found = new AtomicReference<>();
            return log.records(in, record -> {
                        T value = found.get() == null ? wanted.apply(record) : null;
                        if (value != null) {
                            found.set(value);
                        }
                    })
                    .onErrorResume(ObjectMissing.class, missing -> Mono.empty())
                    .then(Mono.fromSupplier(found::get));
        });
    }
}
