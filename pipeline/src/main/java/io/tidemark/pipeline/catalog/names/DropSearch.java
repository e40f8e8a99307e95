package io.tidemark.pipeline.catalog.names;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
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
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    private final KeptNames kept;

    public DropSearch(ArchivedLog log, Scheduler cpu) {
        this.log = log;

        this.kept = new KeptNames(log.objects(), log.system(), cpu);
    }

    /**
     * The log between the ends of two backups.
     *
     * @param backup gives the names at the beginning; null before the first backup
     */
    private record Stretch(@Nullable Header backup, Lsn from, Lsn end) {}

    /**
     * Returns the transactions, newest first, each with only those objects that fit. The stream reads and waits as it is consumed.
     *
     * @param way spans of one path through the timelines, the oldest first, without overlaps
     */
    public Stream<RemovedObjects> newestFirst(List<LogSpan> way, WantedName wanted) {
        return stretches(way, new Inventory(log.objects(), log.system()).keptBackups()).stream()
                .flatMap(stretch -> in(way, stretch, wanted));
    }

    /**
     * Returns the last position at which everything that was removed still exists: a recovery that stops before the record at
     * this position has it. For relations that is the record of the commit. For a database it is one of the first records of
     * the drop.
     *
     * @param way as for {@link #newestFirst}
     */
    public Lsn lastPositionWith(List<LogSpan> way, RemovedObjects removed) {
        return removed.isDatabase()
                ? new DatabaseDrop(
                                log,
                                removed.segment(),
                                new LogFacts.DatabaseRemoval(removed.lsn(), removed.xid(), removed.database()))
                        .begin(way)
                : removed.lsn();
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
        stretches.add(new Stretch(before, from, LogSpan.END));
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

    private Stream<RemovedObjects> in(List<LogSpan> way, Stretch stretch, WantedName wanted) {
        Header backup = stretch.backup();
        List<LogSpan> spans =
                LogSpan.between(way, backup == null ? stretch.from() : backup.redo(), stretch.end(), log.segmentSize());
        CatalogLog catalogs = new CatalogLog(wal(spans));
        List<Inspected> stored = await(catalogs.stored());
        WalSegmentName last = stored.stream()
                .filter(Inspected::removes)
                .map(Inspected::segment)
                .reduce((older, newer) -> newer)
                .orElse(null);
        if (last == null) {
            return Stream.empty();
        }
        KnownNames names = new KnownNames();
        CatalogFiles files = new CatalogFiles(EnumSet.allOf(NamingCatalog.class));
        // Without the rows of the backup, the search still works with the names in the log.
        for (CatalogChange row : awaitOptional(
                        Mono.justOrEmpty(backup).flatMap(kept::of).onErrorComplete(IntegrityFailed.class))
                .orElse(List.of())) {
            names.add(row);
            files.addStored(row);
        }
        return new Replay(log, names, stretch.from(), stretch.end())
                .newestFirst(await(catalogs.completed(stored, files, segment -> segment.compareTo(last) <= 0)))
                .map(removed -> removed.with(removed.objects().stream()
                        .filter(object -> wanted.fits(removed.databaseName(), object))
                        .toList()))
                .filter(removed -> !removed.objects().isEmpty())
                .filter(removed -> wanted.what() != WantedName.What.SCHEMA
                        || new SchemaDrop(log, files, removed)
                                .isConfirmed(LogSpan.between(
                                        spans, Lsn.INVALID, removed.lsn().plus(1), log.segmentSize())));
    }

    private CatalogLog.Wal wal(List<LogSpan> spans) {
        return new CatalogLog.Wal() {
            @Override
            public Flux<Inspected> search(LogQuestion question) {
                return log.forwards(spans, question).map(found -> new Inspected(found.segment(), found.facts()));
            }

            @Override
            public Mono<WalEnd> records(
                    WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
                return log.records(segment, records, movedCatalogs);
            }
        };
    }
}
