package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.search.names.CatalogLog.Inspected;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds out what the segments of one stretch have removed, and how it was called. */
record Replay(ArchivedLog log, CatalogVersions names, NameSources.Stretch stretch, Truncations truncations) {

    /** A removal, which is examined only when somebody asks for it. */
    private record Found(Lsn lsn, Supplier<Optional<RemovedObjects>> objects) {}

    /**
     * The stream reads and waits as it is consumed.
     *
     * @param segments the oldest first
     */
    Stream<RemovedObjects> newestFirst(List<Inspected> segments) {
        List<Found> all = new ArrayList<>();
        Set<Long> droppingDatabases = new HashSet<>();
        for (Inspected segment : segments) {
            segment.facts().removals().forEach(one -> all.add(new Found(one.lsn(), () -> relations(segment, one))));
            if (segment.facts().isCut(LogFacts.Part.REMOVALS)) {
                // An earlier removal of the same name must not be taken for the latest one.
                all.add(new Found(
                        Collections.max(List.of(segment.segment().start(log.segmentSize()), stretch.from())), () -> {
                            throw new NotInThisVersion(
                                    "a transaction in WAL " + segment.segment() + " removes more than "
                                            + LongEnd.MOST_ENTRIES + " files, which is too many to name",
                                    "give a --time, or an --lsn with --exclusive");
                        }));
            }
            // Without a transaction ID, the record removes the old directory of a database that was moved to another
            // tablespace. Old versions write one record for each tablespace of a database.
            segment.facts().databaseRemovals().stream()
                    .filter(one -> one.xid() != 0 && droppingDatabases.add(one.xid()))
                    .forEach(one -> all.add(new Found(one.lsn(), () -> Optional.of(database(segment, one)))));
        }
        all.removeIf(one -> !stretch.contains(one.lsn()));
        all.sort(Comparator.comparing(Found::lsn).reversed());
        return all.stream().flatMap(one -> one.objects().get().stream());
    }

    private Optional<RemovedObjects> relations(Inspected segment, LogFacts.Removal removal) {
        List<RemovedObject> objects = RemovalReading.of(names, removal, truncations.of(removal));
        return objects.isEmpty()
                ? Optional.empty()
                : Optional.of(new RemovedObjects(
                        segment.segment(),
                        removal.lsn(),
                        removal.xid(),
                        removal.time(),
                        removal.database(),
                        names.database(removal.database(), removal.lsn()),
                        objects));
    }

    private RemovedObjects database(Inspected segment, LogFacts.DatabaseRemoval removal) {
        String name = names.database(removal.database(), removal.lsn());
        RemovedObject object = new RemovedObject(
                RemovedObject.How.DATABASE_DROPPED, removal.database(), RelationKind.OTHER, null, name);
        RemovedObjects removed = new RemovedObjects(
                segment.segment(), removal.lsn(), removal.xid(), null, removal.database(), name, List.of(object));
        return new DatabaseDrop(log, segment.segment(), removal)
                .committed()
                .map(removed::at)
                .orElse(removed);
    }
}
