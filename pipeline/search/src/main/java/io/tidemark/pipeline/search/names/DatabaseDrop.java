package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
    Optional<Instant> committed() {
        return first(segment, this::commit).or(() -> first(segment.next(log.segmentSize()), this::commit));
    }

    private @Nullable Instant commit(WalRecord record) {
        return EndRecord.commit(record)
                .filter(commit -> commit.xid() == removal.xid()
                        && commit.completion().droppedStatistics().stream()
                                .anyMatch(one ->
                                        one.kind() == STATISTICS_OF_DATABASE && one.database() == removal.database()))
                .map(EndRecord::time)
                .orElse(null);
    }

    /**
     * Returns the position up to which the database is complete.
     *
     * @param way spans of one path through the timelines, the oldest first
     */
    Lsn begin(List<LogSpan> way) {
        WalSegmentSize size = log.segmentSize();
        List<WalSegmentName> before = LogSpan.names(way, size)
                .takeWhile(one -> !segment.start(size).isBefore(one.start(size)))
                .toList();
        for (int i = before.size() - 1; i >= 0; i--) {
            Optional<SegmentLog> stored = awaitOptional(log.of(before.get(i)).onErrorComplete(ObjectMissing.class));
            Optional<Lsn> mark = stored.flatMap(one -> first(one.segment(), this::mark));
            if (mark.isPresent()) {
                return mark.get();
            }
            // Search further back than the transaction's first record with an ID: the mark may be older.
            if (stored.map(one -> one.facts().xids())
                    .filter(xids -> xids.greatest() < removal.xid())
                    .isPresent()) {
                break;
            }
        }
        // Minor versions before May 2023 write no mark. Then the database is complete until its files are removed.
        return removal.lsn();
    }

    private @Nullable Lsn mark(WalRecord record) {
        return record.start().lsn().isBefore(removal.lsn())
                        && CatalogChanges.invalidatedDatabase(record).orElse(0) == removal.database()
                ? record.start().lsn()
                : null;
    }

    private <T> Optional<T> first(WalSegmentName in, Function<WalRecord, @Nullable T> wanted) {
        AtomicReference<@Nullable T> found = new AtomicReference<>();
        awaitDone(log.records(in, record -> {
                    if (found.get() == null) {
                        found.set(wanted.apply(record));
                    }
                })
                .onErrorComplete(ObjectMissing.class));
        return Optional.ofNullable(found.get());
    }
}
