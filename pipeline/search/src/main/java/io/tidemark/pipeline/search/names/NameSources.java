package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogLog.Inspected;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.StoredCatalogs.Link;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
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
     * @param next the one that ends the stretch; null after the last backup
     */
    public record Stretch(@Nullable Header backup, @Nullable Header next) {
        public Lsn from() {
            return backup == null ? Lsn.INVALID : backup.stop().lsn();
        }

        public Lsn end() {
            return next == null ? LogSpan.END : next.stop().lsn();
        }

        boolean contains(Lsn position) {
            return !position.isBefore(from()) && position.isBefore(end());
        }

        /** Returns from where on the log is needed for names. A file of a backup is as it was at some moment during the backup. */
        public Lsn namesFrom() {
            return backup == null ? Lsn.INVALID : backup.redo();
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

        for (Header backup : oldestFirst) {
            stretches.add(new Stretch(before, backup));
            before = backup;
        }
        stretches.add(new Stretch(before, null));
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

    /** Returns the rows of a backup. If they cannot be read, a search still works with the names in the log. */
    private StoredCatalogs stored(@Nullable Header backup) {
        KeptNames kept = new KeptNames(log.objects(), log.system(), cpu);
        return awaitOptional(Mono.justOrEmpty(backup).flatMap(kept::of).onErrorComplete(Unreadable::isDamagedOrMissing))
                .orElse(StoredCatalogs.NONE);
    }

    /**
     * Reads the names of tables for a stretch.
     *
     * @param way as for {@link #stretches}
     * @param until as far as the caller needs names
     */
    public TableNames tables(List<LogSpan> way, Stretch stretch, Lsn until) {
        return ddl(way, stretch, until).names();
    }

    /** Does the same for a caller that also asks what commits have done to these tables. */
    public DdlReading ddl(List<LogSpan> way, Stretch stretch, Lsn until) {
        CatalogLog catalogs = new CatalogLog(wal(LogSpan.between(way, stretch.namesFrom(), until, log.segmentSize())));
        Names names = names(way, stretch, catalogs, catalogs.stored(), segment -> true);
        return new DdlReading(
                new TableNames(names.versions(), names.links(), names.backedUp()),
                names,
                new Truncations(log, way, stretch, names, WantedName.ANY));
    }

    /**
     * All that is known about the objects of a stretch.
     *
     * @param segments those with names or removals
     * @param backedUp the databases in the backup at the beginning
     */
    record Names(
            CatalogVersions versions,
            List<StoredVersion<Link>> links,
            List<Inspected> segments,
            CatalogFiles files,
            Set<Long> backedUp) {}

    /** The last parameters are those of {@link CatalogLog#completed}. */
    Names names(
            List<LogSpan> way,
            Stretch stretch,
            CatalogLog catalogs,
            List<Inspected> inspected,
            Predicate<WalSegmentName> needed) {
        StoredCatalogs stored = stored(stretch.backup());
        CatalogFiles files = new CatalogFiles(EnumSet.allOf(NamingCatalog.class));
        Set<Long> backedUp = new HashSet<>();
        for (StoredVersion<CatalogChange> one : stored.names()) {
            files.addStored(one.row());
            backedUp.add(one.row().database());
        }
        CatalogVersions versions = new CatalogVersions(new LoggedOutcomes(log, way), stretch.namesFrom());
        versions.addStored(stored.names());
        List<Inspected> segments = catalogs.completed(inspected, files, needed);
        segments.forEach(one -> versions.add(one.facts()));
        List<StoredVersion<Link>> links = new ArrayList<>(stored.links());
        if (backedUp.isEmpty() || versions.newDatabases(backedUp).findAny().isPresent()) {
            links.addAll(addUnchanged(stored(stretch.next()), versions, backedUp));
        }
        return new Names(versions, links, segments, files, backedUp);
    }

    /**
     * Takes names from the next backup, for the objects that the WAL has not changed until then. The WAL has no names for objects that are
     * older than the first backup, or that a new database has copied from its template.
     *
     * @return the partitions and children that the WAL may not show
     */
    private static List<StoredVersion<Link>> addUnchanged(
            StoredCatalogs next, CatalogVersions versions, Set<Long> backedUp) {
        Predicate<Id> isNew = relation -> versions.objects().getOrDefault(Key.ofRelation(relation), List.of()).stream()
                .limit(1)
                .anyMatch(first -> first.isWhole() && first.lsn().isValid());
        List<StoredVersion<Link>> links = next.links().stream()
                .filter(one -> one.madeBy() == 0)
                .map(StoredVersion::row)
                .filter(link -> !backedUp.contains(link.place().database())
                        && !(isNew.test(link.childId()) && isNew.test(link.parentId())))
                // Other rows may have had these places before.
                .map(link -> link.at(new RowPlace(
                        link.place().database(),
                        0,
                        link.place().block(),
                        link.place().number())))
                .map(link -> new StoredVersion<>(link, 0, 0))
                .toList();
        versions.addStored(next.names().stream()
                .filter(one -> one.madeBy() == 0
                        && !backedUp.contains(one.row().database())
                        && !versions.objects().containsKey(Key.of(one.row())))
                .map(one -> new StoredVersion<>(one.row(), 0, 0))
                .toList());
        return links;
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

            @Override
            public Optional<WalSegmentName> beside(WalSegmentName segment, int steps) {
                WalSegmentSize size = log.segmentSize();
                Lsn start = segment.start(size).plus((long) steps * size.bytes());
                return LogSpan.names(LogSpan.between(spans, start, start.plus(1), size), size)
                        .findFirst();
            }
        };
    }
}
