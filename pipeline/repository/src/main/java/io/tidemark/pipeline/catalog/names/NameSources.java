package io.tidemark.pipeline.catalog.names;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogQuestion;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.names.CatalogLog.Inspected;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Divides a path through the timelines at its backups, and reads the names of objects for each part: from the backup, and from the WAL
 * since.
 */
public final class NameSources {

    private final ArchivedLog log;
    private final Inventory inventory;
    private final Scheduler cpu;

    /**
     * The log between the ends of two backups.
     *
     * @param backup gives the names at the beginning; null before the first backup
     */
    public record Stretch(@Nullable Header backup, Lsn from, Lsn end) {

        /** Returns from where on the log is needed for names. A file of a backup is as it was at some moment during the backup. */
        public Lsn namesFrom() {
            return backup == null ? from : backup.redo();
        }
    }

    /** @param cpu runs the reading of names out of backups */
    public NameSources(ArchivedLog log, Inventory inventory, Scheduler cpu) {
        this.log = log;
        this.inventory = inventory;
        this.cpu = cpu;
    }

    /**
     * Returns the stretches, the oldest first.
     *
     * @param way spans of one path through the timelines, the oldest first, without overlaps
     */
    public List<Stretch> stretches(List<LogSpan> way) {
        List<Header> oldestFirst = inventory.keptBackups().stream()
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

    /** Returns the rows of the stretch's backup. If they cannot be read, a search still works with the names in the log. */
    List<CatalogChange> stored(Stretch stretch) {
        KeptNames kept = new KeptNames(log.objects(), log.system(), cpu);
        return awaitOptional(Mono.justOrEmpty(stretch.backup())
                        .flatMap(kept::of)
                        .onErrorComplete(Unreadable::isDamagedOrMissing))
                .orElse(List.of());
    }

    /**
     * Reads the names of tables for a stretch.
     *
     * @param spans the segments from {@link Stretch#namesFrom} on, as far as the caller needs names
     */
    public TableNames tables(Stretch stretch, List<LogSpan> spans) {
        List<CatalogChange> rows = stored(stretch);
        CatalogFiles files = new CatalogFiles(EnumSet.allOf(NamingCatalog.class));
        rows.forEach(files::addStored);
        CatalogLog catalogs = new CatalogLog(wal(spans));
        List<Inspected> segments = catalogs.completed(catalogs.stored(), files, segment -> true);
        return new TableNames(
                rows,
                segments.stream().flatMap(one -> one.facts().names().stream()).toList());
    }

    /** Reads from the stretch's backup which tables are partitions or children of others. */
    public Inheritance inheritance(Stretch stretch, Set<Long> databases) {
        Header backup = stretch.backup();
        return backup == null || databases.isEmpty()
                ? new Inheritance()
                : await(new BackupNames(log.objects(), log.system(), backup, cpu).inheritance(databases));
    }

    CatalogLog.Wal wal(List<LogSpan> spans) {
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
