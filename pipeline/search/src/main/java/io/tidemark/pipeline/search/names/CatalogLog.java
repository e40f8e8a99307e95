package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.sinks.ObjectMissing;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds what a stretch of WAL does to the names of objects. Usually the facts beside each segment tell it. But archiving sees one
 * segment at a time, and does not recognise catalogs that {@linkplain CatalogFiles have other files}. From there on, the records
 * are read.
 */
public final class CatalogLog {

    private static final List<LogFacts.Part> CUT =
            List.of(LogFacts.Part.NAMES, LogFacts.Part.REMOVALS, LogFacts.Part.DATABASE_REMOVALS);

    private final Wal wal;

    /** The stretch of WAL. */
    public interface Wal {

        /** Emits the segments that may contain the answer, oldest first. */
        Flux<Inspected> search(LogQuestion question);

        /** Reads the records that begin in a segment, as {@link ArchivedLog} does. */
        Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs);

        /** Returns the segment that is so many later, or earlier; empty if the stretch does not have it. */
        Optional<WalSegmentName> beside(WalSegmentName segment, int steps);
    }

    /** A segment, and what it contains. */
    public record Inspected(WalSegmentName segment, LogFacts facts) {

        boolean removes() {
            return !facts.removals().isEmpty() || !facts.databaseRemovals().isEmpty();
        }
    }

    public CatalogLog(Wal wal) {
        this.wal = wal;
    }

    private static boolean matters(LogFacts facts) {
        return !facts.names().isEmpty()
                || !facts.removals().isEmpty()
                || !facts.databaseRemovals().isEmpty()
                || CUT.stream().anyMatch(facts::isCut);
    }

    /** Returns the segments with names or removals, oldest first. All removals are there; {@link #completed} adds missing names. */
    public List<Inspected> stored() {
        NavigableMap<WalSegmentName, Inspected> all = new TreeMap<>();
        awaitEach(wal.search(CatalogLog::matters), found -> {
            if (CUT.stream().anyMatch(found.facts()::isCut)) {
                whole(found.segment()).forEach(one -> all.merge(one.segment(), one, CatalogLog::fuller));
            } else {
                all.putIfAbsent(found.segment(), found);
            }
        });
        return List.copyOf(all.values());
    }

    private static Inspected fuller(Inspected a, Inspected b) {
        return b.facts().names().size() > a.facts().names().size() ? b : a;
    }

    /**
     * Reads a segment whose facts are incomplete. That is the case if a record continues in the next segment, or if a transaction dropped
     * thousands of tables. A row and its index entries give a name only together, so the segments beside it may be needed too.
     */
    private List<Inspected> whole(WalSegmentName segment) {
        CatalogChanges changes = new CatalogChanges();
        List<Inspected> read = new ArrayList<>();
        read.add(await(read(segment, changes)));
        Optional<WalSegmentName> before = changes.lacksRow() ? wal.beside(segment, -1) : Optional.empty();
        if (before.isPresent()) {
            changes = new CatalogChanges();
            readIfThere(before.get(), changes).ifPresent(read::add);
            read.add(await(read(segment, changes)));
        }
        Optional<WalSegmentName> next = changes.lacksEntries() ? wal.beside(segment, 1) : Optional.empty();
        if (next.isPresent()) {
            readIfThere(next.get(), changes).ifPresent(read::add);
        }
        return read;
    }

    private Optional<Inspected> readIfThere(WalSegmentName segment, CatalogChanges changes) {
        return awaitOptional(read(segment, changes).onErrorComplete(ObjectMissing.class));
    }

    private Mono<Inspected> read(WalSegmentName segment, CatalogChanges changes) {
        return read(segment, LogInspector.ofEverything(changes::of), file -> false);
    }

    private Mono<Inspected> read(WalSegmentName segment, LogInspector inspector, LongPredicate movedCatalogs) {
        return wal.records(segment, inspector::accept, movedCatalogs)
                .then(Mono.fromSupplier(() -> new Inspected(segment, inspector.facts(List.of()))));
    }

    /**
     * Returns the segments with all their names.
     *
     * @param stored what {@link #stored} has returned
     * @param files where the catalogs are when the stretch begins; learns where they go
     * @param needed whether the names in a segment are needed; none after the first one that is not
     */
    public List<Inspected> completed(List<Inspected> stored, CatalogFiles files, Predicate<WalSegmentName> needed) {
        Optional<WalSegmentName> move = stored.stream()
                .filter(one -> one.facts().removals().stream()
                        .flatMap(removal -> removal.files().stream())
                        .anyMatch(files::isFirstFile))
                .map(Inspected::segment)
                .findFirst();
        if (!files.hasMoved() && move.isEmpty()) {
            return stored;
        }
        List<WalSegmentName> all = awaitList(wal.search(facts -> facts.xids() != null || matters(facts))
                .map(Inspected::segment)
                .takeWhile(needed));
        // The new relation map is written just before the commit, so it may be in the segment before.
        int first = files.hasMoved()
                ? 0
                : Math.max(
                        0,
                        (int) all.stream()
                                        .filter(one -> one.compareTo(move.get()) < 0)
                                        .count()
                                - 1);
        return readFrom(all.subList(first, all.size()), stored, files);
    }

    private List<Inspected> readFrom(List<WalSegmentName> segments, List<Inspected> stored, CatalogFiles files) {
        List<Inspected> before = stored.stream()
                .filter(one -> segments.isEmpty() || one.segment().compareTo(segments.get(0)) < 0)
                .toList();
        before.forEach(one -> one.facts().names().forEach(named -> files.add(named.change())));
        CatalogChanges changes = new CatalogChanges();
        Function<WalRecord, Optional<CatalogChange>> rows = record -> {
            Optional<CatalogChange> row = changes.of(files.take(record));
            row.ifPresent(files::add);
            return row;
        };
        List<Inspected> all = new ArrayList<>(before);
        for (WalSegmentName segment : segments) {
            Inspected one = await(read(segment, LogInspector.ofEverything(rows), files::isMoved));
            if (matters(one.facts())) {
                all.add(one);
            }
        }
        return all;
    }
}
