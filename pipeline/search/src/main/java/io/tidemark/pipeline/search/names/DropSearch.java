package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding.mayBeGuessedAs;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogLog.Inspected;
import io.tidemark.pipeline.search.names.NameSources.Stretch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the transactions that dropped or truncated something, with the names that the objects had at that time. The names come
 * from the backup before the transaction, and from the log since that backup. WAL that is missing in the archive is skipped.
 */
public final class DropSearch {
    private final ArchivedLog log;

    private final NameSources sources;

    public DropSearch(ArchivedLog log, Inventory inventory, Scheduler cpu) {
        this.log = log;
        this.sources = new NameSources(log, inventory, cpu);
    }

    /**
     * Returns the transactions, newest first, each with only those objects that fit. The stream reads and waits as it is consumed.
     *
     * @param way spans of one path through the timelines, the oldest first, without overlaps
     */
    public Stream<RemovedObjects> newestFirst(List<LogSpan> way, WantedName wanted) {
        return newestFirst(way, Lsn.INVALID, wanted, any -> {});
    }

    /**
     * @param from the stretches that end before it are not searched
     * @param unnamed gets the objects that the stream passes, and that might fit if their whole names were known
     */
    public Stream<RemovedObjects> newestFirst(
            List<LogSpan> way, Lsn from, WantedName wanted, Consumer<RemovedObjects> unnamed) {
        return stretches(way, from)
                .flatMap(stretch -> in(way, stretch, wanted, unnamed))
                .filter(found -> wanted.what() != WantedName.What.SCHEMA
                        || found.dropsSchema().test(found.removed()))
                .map(Found::removed);
    }

    /** Does the same for the transactions that have dropped a column of a table. */
    public Stream<RemovedObjects> newestFirst(List<LogSpan> way, Lsn from, WantedName table, String column) {
        ColumnSearch search = new ColumnSearch(log, way, sources, table, column);
        return stretches(way, from).flatMap(stretch -> search.in(stretch, from));
    }

    /** Returns all drops and truncations, the newest first. Unlike the other searches, it also finds out whether a schema has gone with its tables. */
    public Stream<Loss> losses(List<LogSpan> way) {
        return stretches(way, Lsn.INVALID)
                .flatMap(stretch -> in(way, stretch, WantedName.ANY, any -> {}))
                .map(Found::asLoss);
    }

    /** Returns the transactions that have dropped any column, the newest first. */
    public Stream<RemovedObjects> droppedColumns(List<LogSpan> way) {
        return stretches(way, Lsn.INVALID).flatMap(new AnyColumnSearch(log, way, sources)::in);
    }

    /** Returns whether a backup on the way has ended before a removal. */
    public boolean followsABackup(List<LogSpan> way, RemovedObjects removed) {
        return sources.stretches(way).get(0).end().isBefore(removed.lsn());
    }

    private Stream<Stretch> stretches(List<LogSpan> way, Lsn from) {
        List<Stretch> stretches = new ArrayList<>(sources.stretches(way));
        Collections.reverse(stretches);
        return stretches.stream().filter(stretch -> stretch.end().isAfter(from));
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

    /** @param dropsSchema reads WAL */
    private record Found(RemovedObjects removed, CatalogVersions names, Predicate<RemovedObjects> dropsSchema) {

        Loss asLoss() {
            List<RemovedObject> tables = Loss.tables(removed);
            boolean isOfSchema =
                    tables.stream().map(RemovedObject::schemaOid).distinct().count() == 1
                            && !names.hasTablesIn(
                                    removed.database(),
                                    tables.get(0).schemaOid(),
                                    removed.lsn().plus(1))
                            && dropsSchema.test(removed.with(tables));
            return new Loss(removed, isOfSchema ? tables.get(0).schema() : null);
        }
    }

    private Stream<Found> in(List<LogSpan> way, Stretch stretch, WantedName wanted, Consumer<RemovedObjects> unnamed) {

        List<LogSpan> spans = LogSpan.between(way, stretch.namesFrom(), stretch.end(), log.segmentSize());
        CatalogLog catalogs = new CatalogLog(sources.wal(spans));
        List<Inspected> stored = catalogs.stored();
        WalSegmentName last = stored.stream()
                .filter(Inspected::removes)
                .map(Inspected::segment)
                .reduce((older, newer) -> newer)
                .orElse(null);
        if (last == null) {
            return Stream.empty();
        }
        NameSources.Names names = sources.names(
                way, stretch, catalogs, stored, segment -> segment.compareTo(last) <= 0 || stretch.backup() == null);
        return new Replay(log, names.versions(), stretch, new Truncations(log, way, stretch, names, wanted))
                .newestFirst(names.segments())
                .map(removed -> fitting(removed, wanted, names.versions(), unnamed))
                .filter(removed -> !removed.objects().isEmpty())
                .map(removed -> new Found(
                        removed,
                        names.versions(),
                        some -> new SchemaDrop(log, names.files(), some)
                                .isConfirmed(LogSpan.between(
                                        spans, Lsn.INVALID, some.lsn().plus(1), log.segmentSize()))));
    }

    private static RemovedObjects fitting(
            RemovedObjects removed, WantedName wanted, CatalogVersions names, Consumer<RemovedObjects> unnamed) {
        Map<WantedName.Fit, List<RemovedObject>> objects = removed.objects().stream()
                .filter(object -> !isCopyOfAnother(object, wanted, names))
                .collect(Collectors.groupingBy(object -> wanted.fit(removed.databaseName(), object)));
        Optional.ofNullable(objects.get(WantedName.Fit.UNKNOWN))
                .map(removed::with)
                .ifPresent(unnamed);
        return removed.with(objects.getOrDefault(WantedName.Fit.YES, List.of()));
    }

    /** A relation that a new database has from its template has no name there, but the template shows that it is not the wanted one. */
    private static boolean isCopyOfAnother(RemovedObject object, WantedName wanted, CatalogVersions names) {
        if (object.name() != null || wanted.name() == null) {
            return false;
        }
        Set<String> originals = names.namesInAnyDatabase(object.oid());
        return !originals.isEmpty() && originals.stream().noneMatch(name -> mayBeGuessedAs(wanted.name(), name));
    }
}
