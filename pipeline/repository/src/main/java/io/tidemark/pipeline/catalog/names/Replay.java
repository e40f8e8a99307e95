package io.tidemark.pipeline.catalog.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.names.CatalogLog.Inspected;
import io.tidemark.pipeline.wal.heap.RelationKind;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads a part of the log, beginning with the names at its start, and finds out what was removed and how it was called. For one
 * use.
 */
final class Replay {
    private final ArchivedLog log;
    private final KnownNames names;
    private final Lsn from;
    private final Lsn end;

    /** The newest first. The time of a DROP DATABASE is read only when somebody asks for it. */
    private final Deque<Supplier<RemovedObjects>> found = new ArrayDeque<>();
    /** The transaction of the last drop. Old versions write one record for each tablespace of a database. */
    private long lastDatabaseDrop;

    /**
     * @param from only removals from this position on, and before {@code end}, are reported; the others belong to another
     *     replay
     */
    Replay(ArchivedLog log, KnownNames names, Lsn from, Lsn end) {
        this.log = log;
        this.names = names;
        this.from = from;
        this.end = end;
    }

    /** @param segments the oldest first */
    Stream<RemovedObjects> newestFirst(List<Inspected> segments) {
        segments.forEach(this::segment);
        return found.stream().map(Supplier::get);
    }

    private void segment(Inspected segment) {
        LogFacts facts = segment.facts();
        List<RecordEffect> events = new ArrayList<>();
        facts.names().forEach(one -> events.add(new RecordEffect(one.lsn(), () -> names.add(one))));
        facts.removals().forEach(one -> events.add(new RecordEffect(one.lsn(), () -> relations(segment, one))));
        facts.databaseRemovals().forEach(one -> events.add(new RecordEffect(one.lsn(), () -> database(segment, one))));
        events.stream()
                .sorted(RecordEffect.IN_ORDER)
                .forEach(event -> event.effect().run());
    }

    private boolean isOwn(Lsn lsn) {
        return !lsn.isBefore(from) && lsn.isBefore(end);
    }

    private void relations(Inspected segment, LogFacts.Removal removal) {
        List<RemovedObject> objects = isOwn(removal.lsn()) ? RemovalReading.of(names, removal) : List.of();
        if (!objects.isEmpty()) {
            RemovedObjects removed = new RemovedObjects(
                    segment.segment(),
                    removal.lsn(),
                    removal.xid(),
                    removal.time(),
                    removal.database(),
                    names.database(removal.database()),
                    objects);
            found.push(() -> removed);
        }
    }

    private void database(Inspected segment, LogFacts.DatabaseRemoval removal) {
        // Without a transaction ID, the record removes the old directory of a database that was moved to another
        // tablespace.
        if (!isOwn(removal.lsn()) || removal.xid() == 0 || removal.xid() == lastDatabaseDrop) {
            return;
        }
        lastDatabaseDrop = removal.xid();
        String name = names.database(removal.database());
        RemovedObject object = new RemovedObject(
                RemovedObject.How.DATABASE_DROPPED, removal.database(), RelationKind.OTHER, null, name);
        RemovedObjects removed = new RemovedObjects(
                segment.segment(), removal.lsn(), removal.xid(), null, removal.database(), name, List.of(object));
        found.push(() -> new DatabaseDrop(log, segment.segment(), removal)
                .committed()
                .map(removed::at)
                .orElse(removed));
    }
}
