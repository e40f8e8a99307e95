package io.tidemark.pipeline.catalog.names;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogQuestion;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.names.CatalogLog.Inspected;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the transactions that dropped or truncated something, with the names that the objects had at that time. The names come
 * from the backup before the transaction, and from the log since that backup. WAL that is missing in the archive is skipped.
 */
public final class DropSearch {
    private final ArchivedLog log;
    private final SealedObjects objects;
    private final KeptNames kept;

    /** @param objects of the same repository */
    public DropSearch(ArchivedLog log, SealedObjects objects, Scheduler cpu) {
        this.log = log;
        this.objects = objects;
        this.kept = new KeptNames(objects, log.system(), cpu);
    }

    /**
     * The log between the ends of two backups.
     *
     * @param backup gives the names at the beginning; null before the first backup
     */
    private record Stretch(@Nullable Header backup, Lsn from, Lsn end) {}

    /**
     * Returns the transactions, newest first, each with only those objects that fit.
     *
     * @param way spans of one path through the timelines, the oldest first, without overlaps
     */
    public Flux<RemovedObjects> newestFirst(List<LogSpan> way, WantedName wanted) {
        return sequential(new Inventory(objects, log.system())::keptBackups)
                .flatMapIterable(backups -> stretches(way, backups))
                .transform(inTurn(stretch -> in(way, stretch, wanted), 1));
    }

    /**
     * Returns the last position at which everything that was removed still exists: a recovery that stops before the record at
     * this position has it. For relations that is the record of the commit. For a database it is one of the first records of
     * the drop.
     *
     * @param way as for {@link #newestFirst}
     */
    public Mono<Lsn> lastPositionWith(List<LogSpan> way, RemovedObjects removed) {
        return removed.isDatabase()
                ? new DatabaseDrop(
                                log,
                                removed.segment(),
                                new LogFacts.DatabaseRemoval(removed.lsn(), removed.xid(), removed.database()))
                        .begin(way)
                : Mono.just(removed.lsn());
    }

    private List<Stretch> stretches(List<LogSpan> way, List<Header> backups) {
        List<Header> oldestFirst = backups.stream()
                .filter(backup -> isOn(way, backup))
                .sorted(Comparator.comparing(backup -> backup.stop().lsn()))
                .toList();
        List<Stretch> stretches = new ArrayList<>();
        Header before = null;
        Lsn from = Lsn.INVALID;
        for (Header backup : oldestFirst) {
            stretches.add(new Stretch(before, from, backup.stop().lsn()));
            before = backup;
            from = backup.stop().lsn();
        }
        stretches.add(new Stretch(before, from, new Lsn(-1)));
        Collections.reverse(stretches);
        return stretches;
    }

    /**
     * Whether the backup lies on this path. If it began in the segment in which its timeline was left, that segment has the
     * name of the next timeline.
     */
    private boolean isOn(List<LogSpan> way, Header backup) {
        WalSegmentName segment = WalSegmentName.of(backup.timeline(), backup.redo(), log.segmentSize());
        return IntStream.range(0, way.size()).anyMatch(i -> {
            LogSpan span = way.get(i);
            return span.timeline().equals(backup.timeline()) && segment.compareTo(span.last()) <= 0
                    || i > 0
                            && way.get(i - 1).timeline().equals(backup.timeline())
                            && span.first().start(log.segmentSize()).equals(segment.start(log.segmentSize()));
        });
    }

    private Flux<RemovedObjects> in(List<LogSpan> way, Stretch stretch, WantedName wanted) {
        Header backup = stretch.backup();
        List<LogSpan> spans = between(way, backup == null ? stretch.from() : backup.redo(), stretch.end());
        CatalogLog catalogs = new CatalogLog(wal(spans));
        return catalogs.stored().flatMapMany(stored -> {
            Optional<WalSegmentName> last = stored.stream()
                    .filter(Inspected::removes)
                    .map(Inspected::segment)
                    .reduce((older, newer) -> newer);
            if (last.isEmpty()) {
                return Flux.empty();
            }
            KnownNames names = new KnownNames();
            CatalogFiles files = new CatalogFiles(EnumSet.allOf(NamingCatalog.class));
            return rows(backup)
                    .doOnNext(row -> {
                        names.add(row);
                        files.addStored(row);
                    })
                    .then(Mono.defer(
                            () -> catalogs.completed(stored, files, segment -> segment.compareTo(last.get()) <= 0)))
                    .flatMapMany(new Replay(log, names, stretch.from(), stretch.end())::newestFirst)
                    .mapNotNull(removed -> fitting(removed, wanted))
                    .transform(inTurn(removed -> wanted.what() == WantedName.What.SCHEMA
                            ? new SchemaDrop(log, files, removed)
                                    .confirmed(between(
                                            spans, Lsn.INVALID, removed.lsn().plus(1)))
                            : Mono.just(removed)));
        });
    }

    private CatalogLog.Wal wal(List<LogSpan> spans) {
        return new CatalogLog.Wal() {
            @Override
            public Flux<Inspected> search(LogQuestion question) {
                return log.search(spans, LogSpan.Order.OLDEST_FIRST, question)
                        .map(found -> new Inspected(found.segment(), found.facts()));
            }

            @Override
            public Mono<WalEnd> records(
                    WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
                return log.records(segment, records, movedCatalogs);
            }
        };
    }

    /** Emits the rows with names in the backup. Without them the search still works with the names in the log. */
    private Flux<CatalogChange> rows(@Nullable Header backup) {
        return Mono.justOrEmpty(backup)
                .flatMap(kept::of)
                .onErrorComplete(IntegrityFailed.class)
                .flatMapIterable(rows -> rows);
    }

    private List<LogSpan> between(List<LogSpan> way, Lsn from, Lsn end) {
        WalSegmentSize size = log.segmentSize();
        List<LogSpan> spans = new ArrayList<>();
        for (LogSpan span : way) {
            Lsn first = span.first().start(size);
            Lsn last = span.last().start(size);
            Lsn begin = from.alignedDown(size.bytes());
            if (last.isBefore(begin) || !first.isBefore(end)) {
                continue;
            }
            Lsn until = end.equals(new Lsn(-1)) ? last : end.plus(-1).alignedDown(size.bytes());
            spans.add(new LogSpan(
                    first.isBefore(begin) ? WalSegmentName.of(span.timeline(), begin, size) : span.first(),
                    until.isBefore(last) ? WalSegmentName.of(span.timeline(), until, size) : span.last()));
        }
        return spans;
    }

    private static @Nullable RemovedObjects fitting(RemovedObjects removed, WantedName wanted) {
        List<RemovedObject> objects = removed.objects().stream()
                .filter(object -> wanted.fits(removed.databaseName(), object))
                .toList();
        return objects.isEmpty() ? null : removed.with(objects);
    }
}
